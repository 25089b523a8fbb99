package io.membership.spring.boot.autoconfigure.internal.property;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.membership.EncryptionKey;
import io.membership.MembershipCipher;
import org.jspecify.annotations.Nullable;

/**
 * Detects and removes characters that end up in property values by accident: surrounding
 * whitespace, line breaks and quotes, encoding artifacts, and unresolved placeholders.
 */
public final class Spelling {

	private static final String BLANK = "[\\s\\p{Z}\\p{Cc}\\p{Cf}]";

	private static final String QUOTE = "[\"'`\u201c\u201d\u2018\u2019\u201e]";

	private static final String AROUND = "(?:" + BLANK + "|" + QUOTE + ")+";

	private static final Pattern AT_THE_ENDS = Pattern.compile("^" + AROUND + "|" + AROUND + "$");

	private static final Pattern QUOTED = Pattern.compile("(?s)b?" + QUOTE + ".*" + QUOTE);

	private static final Pattern BLANK_AT_AN_END = Pattern.compile("(?s)" + BLANK + ".*|.*(?:" + BLANK + "|\\\\[nrt])");

	private static final Pattern COMMENT = Pattern.compile("\\s#\\s");

	private static final Pattern LIKE_BASE64 = Pattern.compile("(?is)base-?64\\s*[:=,].*");

	private static final Pattern BYTES = Pattern.compile("[A-Za-z0-9+/]{43}=?|[A-Za-z0-9_-]{43}=?");

	/**
	 * Matches the remains of another list syntax, such as JSON or YAML, after the value
	 * has been split at commas.
	 */
	private static final Pattern OTHER_LIST = Pattern.compile("^(?:[\\[{(]|- )|[;,|\\n\\r\\t\uff0c\uff1b]|\\s#");

	private static final Pattern HALF_QUOTED = Pattern.compile("^" + QUOTE + "|" + QUOTE + "$");

	private static final Pattern ANY_BLANK = Pattern.compile(BLANK);

	private static final String COMMAS = "Commas separate the elements. Write them as a,b without brackets or quotes.";

	private static final String IN_YAML = "Move the property to a YAML file, and save the file as UTF-8.";

	private Spelling() {
	}

	/**
	 * Strips surrounding whitespace and quotes. Use it only for properties in which these
	 * characters are never significant.
	 */
	public static String bare(String value) {
		return AT_THE_ENDS.matcher(value).replaceAll("");
	}

	/**
	 * Returns a probable mistake in a value that is used verbatim, or {@code null} if
	 * none is found.
	 */
	static @Nullable Flaw flaw(String value) {
		Flaw distortion = distortion(value);
		if (distortion != null) {
			return distortion;
		}
		if (value.startsWith("\ufeff")) {
			return new Flaw("The value starts with the byte-order mark (BOM) of its file",
					"Save the file as UTF-8 without a byte-order mark.");
		}
		if (COMMENT.matcher(value).find()) {
			return new Flaw("The text after '#' is part of the value, not a comment",
					"Move the comment to its own line.");
		}
		String around = QUOTED.matcher(value).matches() ? "The surrounding quotes are"
				: BLANK_AT_AN_END.matcher(value).matches() ? "Leading or trailing whitespace or a line break is" : null;
		return (around == null) ? null : new Flaw(around + " part of the value",
				"Remove these characters, and do so on all members if their values must match.");
	}

	/**
	 * Returns a problem if a list element looks like several elements or a fragment of a
	 * list, or {@code null} otherwise.
	 */
	static @Nullable Flaw listFlaw(String element) {
		return (OTHER_LIST.matcher(element).find() || HALF_QUOTED.matcher(element).find())
				? new Flaw("This element contains brackets, quotes, separators or a comment", COMMAS) : null;
	}

	/**
	 * Returns a probable mistake in a name from a list, or {@code null} if none is found.
	 */
	static @Nullable Flaw nameFlaw(String name) {
		Flaw flaw = flaw(name);
		flaw = (flaw != null) ? flaw : listFlaw(name);
		return (flaw == null && ANY_BLANK.matcher(name).find())
				? new Flaw("It is read as a single name that contains whitespace", COMMAS) : flaw;
	}

	/**
	 * Returns why an encryption key probably differs from the intended key, or {@code
	 * null} if it looks correct. Any text that does not start with
	 * {@value EncryptionKey#BASE64} is a passphrase, including its surrounding quotes and
	 * whitespace. Blank keys and placeholders are not reported here, because they make
	 * startup fail.
	 */
	static @Nullable String keyFlaw(String key, MembershipCipher cipher) {
		if (key.isBlank() || UnresolvedPlaceholder.isIn(key)) {
			return null;
		}
		if (key.startsWith(EncryptionKey.BASE64)) {
			return (cipher == MembershipCipher.AES_256_CBC)
					? "Tarantool does not decode Base64 and uses the text itself as the key" : null;
		}
		Flaw flaw = flaw(key);
		if (flaw != null) {
			return flaw.reason();
		}
		if (LIKE_BASE64.matcher(key).matches()) {
			return "It is treated as a passphrase, because it does not start with exactly '" + EncryptionKey.BASE64
					+ "'";
		}
		return (cipher != MembershipCipher.AES_256_CBC && BYTES.matcher(key).matches())
				? "It looks like 32 bytes in Base64, but is treated as a passphrase because the prefix '"
						+ EncryptionKey.BASE64 + "' is missing"
				: null;
	}

	/**
	 * Returns a problem if a value contains an unresolved placeholder or was decoded with
	 * the wrong charset, or {@code null} otherwise.
	 */
	static @Nullable Flaw distortion(String value) {
		if (UnresolvedPlaceholder.isIn(value)) {
			return new Flaw("The placeholder could not be resolved", UnresolvedPlaceholder.REMEDY);
		}
		if (value.indexOf('\0') >= 0) {
			return new Flaw("The file is encoded in UTF-16, but '.properties' files are read as ISO-8859-1", IN_YAML);
		}
		if (value.indexOf('\ufffd') >= 0) {
			return new Flaw("The file is read as UTF-8, but the value contains bytes that are not valid UTF-8",
					IN_YAML);
		}
		return isMisreadUtf8(value)
				? new Flaw("The file is encoded in UTF-8, but '.properties' files are read as ISO-8859-1", IN_YAML)
				: null;
	}

	private static boolean isMisreadUtf8(String value) {
		if (value.chars().allMatch((letter) -> letter < 0x80) || value.chars().anyMatch((letter) -> letter > 0xff)) {
			return false;
		}
		try {
			StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value.getBytes(StandardCharsets.ISO_8859_1)));
			return true;
		}
		catch (CharacterCodingException ex) {
			return false;
		}
	}

	/**
	 * Escapes line breaks and invisible characters, so that a value can be shown on one
	 * line.
	 */
	public static String visible(String value) {
		return value.codePoints()
			.mapToObj((letter) -> (letter != ' ' && Character.toString(letter).matches(BLANK))
					? String.format("\\u%04x", letter) : Character.toString(letter))
			.collect(Collectors.joining());
	}

	/**
	 * A probable mistake in a value.
	 *
	 * @param reason what is wrong, without quoting the value
	 * @param remedy the suggested fix
	 */
	record Flaw(String reason, String remedy) {

	}

}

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
 * What gets into values on their way from a person to a property: blanks of all kinds,
 * line breaks and quotes around them, marks of the encoding, and placeholders.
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

	/** What is left of a list in the syntax of something else, split at its commas. */
	private static final Pattern OTHER_LIST = Pattern.compile("^(?:[\\[{(]|- )|[;,|\\n\\r\\t\uff0c\uff1b]|\\s#");

	private static final Pattern HALF_QUOTED = Pattern.compile("^" + QUOTE + "|" + QUOTE + "$");

	private static final Pattern ANY_BLANK = Pattern.compile(BLANK);

	private static final String COMMAS = "Commas separate the elements: write a, b with nothing around them.";

	private static final String IN_YAML = "Write it in YAML, and save that as UTF-8.";

	private Spelling() {
	}

	/**
	 * Returns a value without what is around it, for properties in which neither blanks
	 * nor quotes have a meaning.
	 */
	public static String bare(String value) {
		return AT_THE_ENDS.matcher(value).replaceAll("");
	}

	/**
	 * Says what hardly belongs to a text in which everything has a meaning, or returns
	 * {@code null}.
	 */
	static @Nullable Flaw flaw(String value) {
		Flaw distortion = distortion(value);
		if (distortion != null) {
			return distortion;
		}
		if (value.startsWith("\ufeff")) {
			return new Flaw("The byte-order mark (BOM) with which its file begins is a part of the value",
					"Save the file as UTF-8 without a byte-order mark.");
		}
		if (COMMENT.matcher(value).find()) {
			return new Flaw("What follows '#' is a part of the value, and no comment",
					"Write the comment in a line of its own.");
		}
		String around = QUOTED.matcher(value).matches() ? "The quotes around it are"
				: BLANK_AT_AN_END.matcher(value).matches() ? "A blank or a line break at its beginning or end is"
						: null;
		return (around == null) ? null : new Flaw(around + " a part of the value",
				"Write it without, on all members if they are to have the same.");
	}

	/**
	 * Says why an element of a list is rather several, or a part of one, or returns
	 * {@code null}.
	 */
	static @Nullable Flaw listFlaw(String element) {
		return (OTHER_LIST.matcher(element).find() || HALF_QUOTED.matcher(element).find())
				? new Flaw("Brackets, quotes, separators or a comment are a part of this element", COMMAS) : null;
	}

	/** Says what hardly belongs to a name in a list, or returns {@code null}. */
	static @Nullable Flaw nameFlaw(String name) {
		Flaw flaw = flaw(name);
		flaw = (flaw != null) ? flaw : listFlaw(name);
		return (flaw == null && ANY_BLANK.matcher(name).find()) ? new Flaw("It is one name with a blank in it", COMMAS)
				: flaw;
	}

	/**
	 * Says what may make the text of a key another key than the writer meant, or returns
	 * {@code null}. Whatever is not {@value EncryptionKey#BASE64} and Base64 is a pass
	 * phrase, with all that is around it. With a blank one or a placeholder no node
	 * starts.
	 */
	static @Nullable String keyFlaw(String key, MembershipCipher cipher) {
		if (key.isBlank() || UnresolvedPlaceholder.isIn(key)) {
			return null;
		}
		if (key.startsWith(EncryptionKey.BASE64)) {
			return (cipher == MembershipCipher.AES_256_CBC)
					? "Tarantool does not decode Base64, but takes the text as it is" : null;
		}
		Flaw flaw = flaw(key);
		if (flaw != null) {
			return flaw.reason();
		}
		if (LIKE_BASE64.matcher(key).matches()) {
			return "It is a pass phrase, because it does not begin with '" + EncryptionKey.BASE64
					+ "' in this spelling";
		}
		return (cipher != MembershipCipher.AES_256_CBC && BYTES.matcher(key).matches())
				? "It is a pass phrase, because there is no '" + EncryptionKey.BASE64
						+ "' before what looks like 32 bytes in Base64"
				: null;
	}

	/**
	 * Says why a value is not what was typed, or what was typed for, or returns
	 * {@code null}.
	 */
	static @Nullable Flaw distortion(String value) {
		if (UnresolvedPlaceholder.isIn(value)) {
			return new Flaw("Nothing resolves the placeholder", UnresolvedPlaceholder.REMEDY);
		}
		if (value.indexOf('\0') >= 0) {
			return new Flaw("It is UTF-16 that is read as ISO-8859-1, as '.properties' files are", IN_YAML);
		}
		if (value.indexOf('\ufffd') >= 0) {
			return new Flaw("Some of its letters are not UTF-8, as which the file is read", IN_YAML);
		}
		return isMisreadUtf8(value)
				? new Flaw("It is UTF-8 that is read as ISO-8859-1, as '.properties' files are", IN_YAML) : null;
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

	/** Returns a value so that all of it can be seen in one line. */
	public static String visible(String value) {
		return value.codePoints()
			.mapToObj((letter) -> (letter != ' ' && Character.toString(letter).matches(BLANK))
					? String.format("\\u%04x", letter) : Character.toString(letter))
			.collect(Collectors.joining());
	}

	/**
	 * Why a value is hardly meant so.
	 *
	 * @param reason what is wrong with it, without the value
	 * @param remedy what to do
	 */
	record Flaw(String reason, String remedy) {

	}

}

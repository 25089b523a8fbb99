package io.membership.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * Strict UTF-8 conversion between Lua's byte strings and Java strings.
 */
final class Utf8 {

	private Utf8() {
	}

	/** Decodes bytes, or returns {@code null} if they are not valid UTF-8. */
	static @Nullable String decode(byte[] bytes) {
		String text = new String(bytes, StandardCharsets.UTF_8);
		// Malformed bytes become U+FFFD, but valid text can contain that character too
		return (text.indexOf(0xFFFD) < 0 || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) ? text : null;
	}

	/**
	 * Returns whether a string can be encoded, which means that it has no unpaired
	 * surrogate.
	 */
	static boolean isEncodable(String text) {
		return text.codePoints()
			.noneMatch((point) -> point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE);
	}

	/** Returns the encoded length of a string in bytes. */
	static int length(String text) {
		int length = text.length();
		for (int i = 0; i < text.length(); i++) {
			char unit = text.charAt(i);
			if (unit >= 0x80) {
				// Add the bytes beyond the first one. A surrogate pair takes four bytes,
				// so each of its two chars counts as two bytes.
				length += (unit < 0x800 || Character.isSurrogate(unit)) ? 1 : 2;
			}
		}
		return length;
	}

}

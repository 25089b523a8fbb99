package io.membership.packet;

/**
 * The 64-bit hash functions for values that members compare. They are part of the wire
 * format, so all members of a cluster must compute identical results
 * (docs/maintainers/wire-protocol.md, "View digest").
 */
public final class Hash64 {

	/** 2^64 divided by the golden ratio, as in splitmix64. */
	private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

	private static final long FNV_OFFSET = 0xCBF29CE484222325L;

	private static final long FNV_PRIME = 0x100000001B3L;

	private Hash64() {
	}

	/**
	 * Mixes the bits of a number with the splitmix64 finalizer, which is a bijection
	 * (Steele, Lea and Flood, 2014).
	 * @param number any number
	 * @return the mixed number
	 */
	public static long mix(long number) {
		long mixed = number;
		mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
		mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
		return mixed ^ (mixed >>> 31);
	}

	/**
	 * Appends a value to an order-sensitive hash.
	 * @param hash the hash of the preceding values
	 * @param next the next value, or its hash
	 * @return the combined hash
	 */
	public static long fold(long hash, long next) {
		return mix(hash * GOLDEN_RATIO + next);
	}

	/**
	 * Hashes bytes with FNV-1a. The result is mixed, because the high bits of FNV-1a are
	 * poorly distributed.
	 * @return the hash
	 */
	public static long of(byte[] bytes) {
		long hash = FNV_OFFSET;
		for (byte each : bytes) {
			hash = add(hash, each & 0xff);
		}
		return mix(hash);
	}

	/**
	 * Hashes the UTF-8 bytes of a string without allocating them.
	 * @param text any string; an unpaired surrogate is hashed as a question mark
	 * @return the hash
	 */
	public static long of(String text) {
		long hash = FNV_OFFSET;
		int index = 0;
		while (index < text.length()) {
			int codePoint = text.codePointAt(index);
			index += Character.charCount(codePoint);
			hash = addCodePoint(hash,
					(codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) ? '?' : codePoint);
		}
		return mix(hash);
	}

	private static long addCodePoint(long hash, int codePoint) {
		if (codePoint < 0x80) {
			return add(hash, codePoint);
		}
		if (codePoint < 0x800) {
			return addContinuationByte(add(hash, 0xC0 | (codePoint >> 6)), codePoint);
		}
		if (codePoint < 0x10000) {
			return addContinuationByte(addContinuationByte(add(hash, 0xE0 | (codePoint >> 12)), codePoint >> 6),
					codePoint);
		}
		return addContinuationByte(addContinuationByte(
				addContinuationByte(add(hash, 0xF0 | (codePoint >> 18)), codePoint >> 12), codePoint >> 6), codePoint);
	}

	/** Adds a UTF-8 continuation byte. */
	private static long addContinuationByte(long hash, int bits) {
		return add(hash, 0x80 | (bits & 0x3F));
	}

	private static long add(long hash, int octet) {
		return (hash ^ octet) * FNV_PRIME;
	}

}

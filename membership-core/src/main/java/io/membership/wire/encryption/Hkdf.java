package io.membership.wire.encryption;

import java.security.GeneralSecurityException;
import java.util.Arrays;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Derives a key with HKDF and SHA-256 (RFC 5869). Supports only a single output block.
 */
public final class Hkdf {

	private static final String HMAC = "HmacSHA256";

	private static final int BLOCK_BYTES = 64;

	private Hkdf() {
	}

	/**
	 * Derives a key.
	 * @param secret the input keying material
	 * @param salt a non-empty salt
	 * @param info the context string that states the key's purpose
	 * @return a 32-byte key
	 */
	public static byte[] derive(byte[] secret, byte[] salt, byte[] info) {
		// The salt is used as an HMAC key, and FIPS providers reject short keys. Padding
		// the salt with zeros does not change the result, because HMAC pads short keys in
		// the same way (RFC 2104 §2)
		byte[] padded = Arrays.copyOf(salt, Math.max(salt.length, BLOCK_BYTES));
		Mac expansion = mac(mac(padded).doFinal(secret));
		expansion.update(info);
		return expansion.doFinal(new byte[] { 1 });
	}

	private static Mac mac(byte[] key) {
		try {
			Mac mac = Mac.getInstance(HMAC);
			mac.init(new SecretKeySpec(key, HMAC));
			return mac;
		}
		catch (GeneralSecurityException ex) {
			throw new IllegalStateException("Failed to initialize HmacSHA256 in this Java runtime", ex);
		}
	}

}

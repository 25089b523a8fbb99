package io.membership;

/**
 * The cipher with which the members of a cluster encrypt their packets.
 */
public enum MembershipCipher {

	/** No encryption. */
	NONE("none"),

	/**
	 * AES-256 in CBC mode with a fixed initialization vector. Use this cipher only for
	 * clusters with Tarantool nodes, which require it, and only in a trusted network. It
	 * does not detect modified or replayed packets, and a host that can send packets to a
	 * node can use that node to decrypt recorded ones.
	 */
	AES_256_CBC("aes-256-cbc"),

	/**
	 * AES-256 in Galois/Counter Mode, with replay protection. An attacker without the key
	 * cannot read, modify, forge or replay packets.
	 */
	AES_256_GCM("aes-256-gcm");

	private final String displayName;

	MembershipCipher(String displayName) {
		this.displayName = displayName;
	}

	/**
	 * Returns the name of this cipher in configuration properties.
	 * @return a lowercase, hyphenated name such as {@code aes-256-gcm}
	 */
	@Override
	public String toString() {
		return this.displayName;
	}

}

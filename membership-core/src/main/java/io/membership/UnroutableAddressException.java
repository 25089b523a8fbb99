package io.membership;

/**
 * Thrown at startup if a seed is on another host but the node would advertise a
 * host-local address, such as a loopback address.
 */
public final class UnroutableAddressException extends MembershipException {

	private static final long serialVersionUID = 1L;

	/**
	 * Creates an exception.
	 * @param self the URI that the node would advertise
	 * @param seed a seed on another host
	 */
	public UnroutableAddressException(MemberUri self, Seed seed) {
		super("Others cannot reach this node at " + self.host() + ", and the seed " + seed
				+ " is on another host: advertise an address that is reachable from that host", null);
	}

}

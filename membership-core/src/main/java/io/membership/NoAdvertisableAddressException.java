package io.membership;

/**
 * Thrown at startup if no advertised host is configured and the node cannot detect one.
 * Either the host has no address that other members can reach, or no address matches the
 * configured interface or network.
 */
public final class NoAdvertisableAddressException extends MembershipException {

	private static final long serialVersionUID = 1L;

	/** Creates an exception for a host that has only a loopback address. */
	public NoAdvertisableAddressException() {
		super("This host has only a loopback address, which other members cannot reach:"
				+ " set the advertised host, or bind to loopback", null);
	}

	/**
	 * Creates an exception.
	 * @param message a description of the missing address
	 */
	public NoAdvertisableAddressException(String message) {
		super(message, null);
	}

}

package io.membership;

/**
 * The transport protocol for a node's packets. A node uses the same port number for UDP
 * and TCP.
 */
public enum MembershipTransport {

	/**
	 * UDP, with a fallback to TCP for each member that does not respond over UDP. The
	 * node returns to UDP when it works again. The fallback requires at least one
	 * {@linkplain MembershipExtension extension}.
	 */
	AUTO,

	/** UDP only. The node does not bind the TCP port. */
	UDP,

	/** TCP only, for networks that block UDP. */
	TCP

}

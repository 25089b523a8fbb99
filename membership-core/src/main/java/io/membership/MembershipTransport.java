package io.membership;

/**
 * The transport protocol for a node's packets. A node uses the same port number for UDP
 * and TCP.
 */
public enum MembershipTransport {

	/**
	 * UDP, with a fallback to TCP for each member that does not respond over UDP. This
	 * node switches back to UDP as soon as UDP reaches that member again. The fallback
	 * works only if at least one {@linkplain MembershipExtension extension} is enabled.
	 */
	AUTO,

	/** UDP only. The node does not bind the TCP port. */
	UDP,

	/** TCP only, for networks that block UDP. */
	TCP

}

package io.membership;

/**
 * What carries a node's datagrams. The TCP port has the number of the UDP port.
 */
public enum MembershipTransport {

	/**
	 * UDP, and TCP to those who do not answer by UDP, until they do again. Without any
	 * {@linkplain MembershipExtension extension} it is UDP only.
	 */
	AUTO,

	/** UDP only: the TCP port stays free. */
	UDP,

	/** TCP only, for networks that forbid UDP. */
	TCP

}

package io.membership.net;

import java.io.IOException;
import java.net.InetAddress;

/** Finds and recognizes the hosts at which only this machine reaches a node. */
public final class Loopback {

	public static final String IPV4 = "127.0.0.1";

	public static final String IPV6 = "[::1]";

	private Loopback() {
	}

	/** Returns {@value #IPV4}, or {@value #IPV6} on a machine without IPv4. */
	public static String host(Platform platform) {
		try {
			platform.bind(IpLiterals.parse(IPV4), 0, 1).close();
			return IPV4;
		}
		catch (IOException _) {
			return IPV6;
		}
	}

	/**
	 * Judges a host by its spelling. DNS can be down at startup, and Debian resolves a
	 * machine's own name to a loopback address.
	 */
	public static boolean isLoopback(String host) {
		InetAddress literal = IpLiterals.parse((host.contains(":") && !host.startsWith("[")) ? "[" + host + "]" : host);
		return (literal != null) ? literal.isLoopbackAddress() : host.matches("(?i)localhost(\\.localdomain)?");
	}

}

package io.membership.node.transport;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.membership.MemberUri;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why the operating system refuses to send this node's packets. Without the cause,
 * the members only seem not to respond.
 */
public final class SendFailureLogger {

	private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

	private static final Logger logger = LoggerFactory.getLogger(SendFailureLogger.class);

	private final LongSupplier nanoTime;

	private long nextWarningNanos;

	public SendFailureLogger(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
		this.nextWarningNanos = nanoTime.getAsLong();
	}

	/** Reports that a message could be sent to none of a member's addresses. */
	void log(MemberUri member, InetSocketAddress address, IOException cause) {
		long now = this.nanoTime.getAsLong();
		if (now - this.nextWarningNanos >= 0) {
			this.nextWarningNanos = now + WARNING_INTERVAL_NANOS;
			logger
				.warn("This node cannot send packets to {}: {}. Check that this host has a route to that {} address and "
						+ "that no local firewall rejects the packets. If the host lacks that IP version, give all members "
						+ "addresses of the other one with membership.advertise.host or membership.advertise.network "
						+ "(logged at most every 10 min)", member, cause.getMessage(),
						(address.getAddress() instanceof Inet4Address) ? "IPv4" : "IPv6");
		}
	}

}

package io.membership.swim.join;

import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.support.LogThrottle;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once that this member advertises a host name to Tarantool nodes. They resolve the
 * name in their receive loop, so a slow DNS server makes them declare each other dead.
 */
public final class HostNameWarning {

	private static final Logger logger = LoggerFactory.getLogger(HostNameWarning.class);

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final LogThrottle.Once warning = LogThrottle.once(logger);

	public HostNameWarning(Transport transport, Supplier<MembershipOptions> options, MemberTable table) {
		this.transport = transport;
		this.options = options;
		this.table = table;
	}

	/** Warns if a member has answered a ping without announcing any extension. */
	public void onMessageFrom(MemberUri tarantoolNode) {
		if (this.table.measurements(tarantoolNode).capabilities() == 0) {
			warnOnce();
		}
	}

	/**
	 * Warns if this node uses Tarantool's cipher. A Tarantool node that cannot resolve
	 * the name never answers, so this node would not meet it.
	 */
	void onIsolated() {
		if (usesTarantoolCipher()) {
			warnOnce();
		}
	}

	/** Tarantool's cipher is the only one that encrypts without authenticating. */
	private boolean usesTarantoolCipher() {
		int packetSize = this.options.get().maxPacketSize();
		return this.transport.format().capacity(packetSize) < packetSize && !this.transport.format().isAuthenticated();
	}

	private void warnOnce() {
		MemberUri self = this.table.selfUri();
		boolean needsDns = self.ipv4Address() == null && !self.host().contains(":") && !self.host().equals("localhost");
		if (needsDns) {
			this.warning
				.warn("This member advertises the host name {}, and the cluster appears to have Tarantool nodes. "
						+ "They resolve the name in their receive loop, so a slow DNS server can make them declare each "
						+ "other dead. Set membership.advertise.host to an IP address", self.host());
		}
	}

}

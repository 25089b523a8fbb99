package io.membership.swim.probe;

import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.support.manual.Manual;
import io.membership.swim.state.MemberTable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates the probes that a node sends to its own advertised address. A failed
 * self-probe does not mean that the node is down. It only shows that the address does not
 * lead back to the node, for example behind NAT without hairpinning (RFC 4787 §6).
 * <p>
 * The node logs one warning for each advertised address. If all protocol extensions are
 * off, the node also suspects itself, as Tarantool does.
 */
final class SelfReachabilityCheck {

	/**
	 * The number of consecutive failed self-probes after which the warning is logged.
	 * Fewer failures could be ordinary packet loss.
	 */
	static final int FAILURES_BEFORE_WARNING = 3;

	private static final Logger logger = LoggerFactory.getLogger(SelfReachabilityCheck.class);

	private final MemberTable table;

	/** The advertised address that the other fields describe. */
	private @Nullable MemberUri address;

	private int consecutiveFailures;

	private boolean warned;

	SelfReachabilityCheck(MemberTable table) {
		this.table = table;
	}

	/**
	 * Returns whether the target stays unsuspected even if a probe of it fails. This is
	 * true only if the target is this node and at least one protocol extension is on.
	 */
	boolean isExemptFromSuspicion(MemberUri target) {
		return this.table.isSelf(target) && !this.table.isTarantoolMode();
	}

	/** Records the result of a probe, and ignores probes of other members. */
	void record(MemberUri target, ProbeResult result) {
		if (!this.table.isSelf(target)) {
			return;
		}
		if (!target.equals(this.address)) {
			this.address = target;
			this.consecutiveFailures = 0;
			this.warned = false;
		}
		if (result instanceof ProbeResult.Alive) {
			this.consecutiveFailures = 0;
		}
		else if (!this.warned && ++this.consecutiveFailures >= FAILURES_BEFORE_WARNING) {
			this.warned = true;
			warn(target);
		}
	}

	private void warn(MemberUri self) {
		String consequence = this.table.isTarantoolMode()
				? "With extensions off (Tarantool-compatible mode), this node will report itself as suspect "
						+ "and then dead."
				: "This node keeps running, but other members can join it only if they can reach that address.";
		logger.warn("This node cannot reach its own advertised address {}. {} The address may be wrong, a "
				+ "firewall may block it, or NAT loopback may be off. Check that membership.advertise.host "
				+ "and membership.advertise.port lead to this node. Behind NAT, the port must be "
				+ "forwarded for UDP and TCP, with NAT loopback (hairpinning). "
				+ Manual.see("configuration.md#addresses"), self, consequence);
	}

}

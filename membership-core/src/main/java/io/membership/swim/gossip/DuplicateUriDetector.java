package io.membership.swim.gossip;

import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.RumorSupplement;
import io.membership.support.Backoff;
import io.membership.support.BoundedMap;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.Scheduler;
import io.membership.swim.state.Transport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects another running process that uses this node's URI, which a copied configuration
 * can cause.
 * <p>
 * Rumors about an earlier process with this URI look the same at first. A running
 * duplicate, however, sends packets, and raises its incarnation each time this node
 * refutes it. That race would never end, so this node refutes a known duplicate with a
 * backoff.
 */
public final class DuplicateUriDetector {

	/**
	 * The number of observations of one other process that prove a duplicate. A
	 * terminated predecessor causes only one observation for each of its incarnations
	 * that the cluster still remembers.
	 */
	static final int REQUIRED_OBSERVATIONS = 5;

	/** The other process is considered stopped if it is not observed for this long. */
	public static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

	/**
	 * The maximum number of tracked boot ids. More than that indicate a restart loop or
	 * forged packets.
	 */
	private static final int MAX_PROCESSES = 16;

	private static final Logger logger = LoggerFactory.getLogger("io.membership.swim.DuplicateUri");

	private final Scheduler scheduler;

	private final Transport transport;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final Backoff refutationBackoff;

	private final long startMicros;

	/** The number of observations of other processes with this URI, by boot id. */
	private final Map<Long, Integer> observations = new BoundedMap<>(MAX_PROCESSES);

	private long lastObservedNanos;

	private boolean hasDuplicate;

	public DuplicateUriDetector(Scheduler scheduler, Transport transport, Supplier<MembershipOptions> options,
			MemberTable table, Capabilities capabilities) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.table = table;
		this.capabilities = capabilities;
		this.refutationBackoff = new Backoff(scheduler::nanoTime, () -> options.get().protocolPeriod(),
				() -> Duration.ofMinutes(1));
		this.startMicros = scheduler.nowMicros();
	}

	public boolean hasDuplicate() {
		if (!this.observations.isEmpty() && (!this.capabilities.usesBootIds()
				|| this.scheduler.nanoTime() - this.lastObservedNanos > QUIET_PERIOD.toNanos())) {
			if (this.hasDuplicate) {
				logger.info("The other process with this node's URI {} has not been observed for {}",
						this.table.selfUri(), QUIET_PERIOD);
			}
			this.hasDuplicate = false;
			this.observations.clear();
		}
		return this.hasDuplicate;
	}

	/**
	 * Counts a message as an observation if another process sent it with this node's URI.
	 */
	public void inspect(Message message) {
		if (this.table.isSelf(message.sender())) {
			message.rumors()
				.stream()
				.filter((rumor) -> isFromAnotherProcess(rumor) && !mayBeReplayed(message, rumor))
				.findFirst()
				.ifPresent((rumor) -> recordObservation(rumor.bootId(), message.sender()));
		}
	}

	/**
	 * Returns whether a message may be a replay of one that this node's predecessor sent
	 * to itself. This node cannot challenge its own URI (see {@code ReplayProtection}),
	 * so the message must prove that it is recent by its incarnation or timestamp.
	 */
	private boolean mayBeReplayed(Message message, Rumor aboutSelf) {
		return this.transport.format().isAuthenticated() && aboutSelf.incarnation() <= this.table.self().incarnation()
				&& !(message instanceof Message.Ping ping && ping.data().sentAt() > this.startMicros);
	}

	/**
	 * Handles a rumor that reports this node alive in an incarnation that this process
	 * never announced.
	 * @return whether to refute the rumor now; a rumor that is not refuted will arrive
	 * again
	 */
	boolean mayRefute(Rumor rumor, @Nullable MemberUri reporter) {
		if (hasDuplicate()) {
			this.lastObservedNanos = this.scheduler.nanoTime();
			return this.refutationBackoff.isDue();
		}
		if (isFromAnotherProcess(rumor) && !this.table.isSelf(reporter)) {
			recordObservation(rumor.bootId(), reporter);
		}
		return true;
	}

	/** Returns whether a rumor has this node's URI and the boot id of another process. */
	boolean isFromAnotherProcess(Rumor rumor) {
		return this.capabilities.usesBootIds() && this.table.isSelf(rumor.uri())
				&& rumor.bootId() != RumorSupplement.UNKNOWN && rumor.bootId() != this.capabilities.bootId();
	}

	private void recordObservation(long bootId, @Nullable MemberUri reporter) {
		if (!hasDuplicate() && this.observations.merge(bootId, 1, Integer::sum) >= REQUIRED_OBSERVATIONS) {
			this.hasDuplicate = true;
			this.refutationBackoff.reset().next();
			logger.error(
					"Another process uses this node's URI {}: otherBootId={} ownBootId={} reporter={}. Give each"
							+ " process a unique membership.advertise.host or membership.port",
					this.table.selfUri(), bootId, this.capabilities.bootId(), reporter);
		}
		this.lastObservedNanos = this.scheduler.nanoTime();
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import io.membership.support.Backoff;
import io.membership.support.Latest;

/**
 * Detects another running process that uses this node's URI, which a copied configuration
 * can cause.
 * <p>
 * Rumors about an earlier process with this URI look the same at first. A running
 * duplicate, however, sends packets, and raises its incarnation each time this node
 * refutes it. That race would never end, so this node refutes a known duplicate with a
 * backoff.
 */
final class DuplicateUriDetector {

	/**
	 * The number of observations of one other process that prove a duplicate. A
	 * terminated predecessor causes only one observation for each of its incarnations
	 * that the cluster still remembers.
	 */
	static final int PROOF = 5;

	/** The other process is considered stopped if it is not observed for this long. */
	static final Duration QUIET = Duration.ofMinutes(10);

	/**
	 * The maximum number of tracked boot ids. More than that indicate a restart loop or
	 * forged packets.
	 */
	private static final int MOST_PROCESSES = 16;

	private static final Logger logger = LoggerFactory.getLogger("io.membership.swim.DuplicateUri");

	private final Scheduler scheduler;

	private final Transport transport;

	private final MemberTable table;

	private final Abilities abilities;

	private final Backoff toppings;

	private final long begunMicros;

	/** The number of observations of other processes with this URI, by boot id. */
	private final Map<Long, Integer> signs = new Latest<>(MOST_PROCESSES);

	private long lastSignNanos;

	private boolean hasTwin;

	DuplicateUriDetector(Scheduler scheduler, Transport transport, Supplier<MembershipOptions> options,
			MemberTable table, Abilities abilities) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.table = table;
		this.abilities = abilities;
		this.toppings = new Backoff(scheduler::nanoTime, () -> options.get().protocolPeriod(),
				() -> Duration.ofMinutes(1));
		this.begunMicros = scheduler.nowMicros();
	}

	boolean hasTwin() {
		if (!this.signs.isEmpty() && (!this.abilities.usesBootIds()
				|| this.scheduler.nanoTime() - this.lastSignNanos > QUIET.toNanos())) {
			if (this.hasTwin) {
				logger.info("The other process with this node's URI {} has not been observed for {}",
						this.table.selfUri(), QUIET);
			}
			this.hasTwin = false;
			this.signs.clear();
		}
		return this.hasTwin;
	}

	/**
	 * Counts a message as an observation if another process sent it with this node's URI.
	 */
	void lookForTwin(Message message) {
		if (this.table.isSelf(message.sender())) {
			message.rumors()
				.stream()
				.filter((rumor) -> isOfAnotherProcess(rumor) && !mayBeRecorded(message, rumor))
				.findFirst()
				.ifPresent((rumor) -> noteSign(rumor.bootId(), message.sender()));
		}
	}

	/**
	 * Returns whether a message may be a replay of one that this node's predecessor sent
	 * to itself. This node cannot challenge its own URI (see {@code Freshness}), so the
	 * message must prove that it is recent by its incarnation or timestamp.
	 */
	private boolean mayBeRecorded(Message message, Rumor aboutMyself) {
		return this.transport.format().isAuthentic() && aboutMyself.incarnation() <= this.table.self().incarnation()
				&& !(message instanceof Message.Ping ping && ping.data().sentAt() > this.begunMicros);
	}

	/**
	 * Handles a rumor that reports this node alive in an incarnation that this process
	 * never announced.
	 * @return whether to refute the rumor now; a rumor that is not refuted will arrive
	 * again
	 */
	boolean mayTop(Rumor rumor, @Nullable MemberUri reporter) {
		if (hasTwin()) {
			this.lastSignNanos = this.scheduler.nanoTime();
			return this.toppings.isDue();
		}
		if (isOfAnotherProcess(rumor) && !this.table.isSelf(reporter)) {
			noteSign(rumor.bootId(), reporter);
		}
		return true;
	}

	/** Returns whether a rumor has this node's URI and the boot id of another process. */
	boolean isOfAnotherProcess(Rumor rumor) {
		return this.abilities.usesBootIds() && this.table.isSelf(rumor.uri()) && rumor.bootId() != Supplement.UNKNOWN
				&& rumor.bootId() != this.abilities.bootId();
	}

	private void noteSign(long bootId, @Nullable MemberUri reporter) {
		if (!hasTwin() && this.signs.merge(bootId, 1, Integer::sum) >= PROOF) {
			this.hasTwin = true;
			this.toppings.reset().next();
			logger.error(
					"Another process uses this node's URI {}: otherBootId={} ownBootId={} reporter={}. Give each"
							+ " process a unique membership.advertise.host or membership.port",
					this.table.selfUri(), bootId, this.abilities.bootId(), reporter);
		}
		this.lastSignNanos = this.scheduler.nanoTime();
	}

}

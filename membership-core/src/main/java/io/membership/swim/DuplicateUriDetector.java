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
 * outbids it. That would never end, so this node outbids a known duplicate with a
 * backoff.
 */
final class DuplicateUriDetector {

	/**
	 * How many signs of life of one other process are proof. A predecessor gives as many
	 * as there were parts of the mesh that knew different incarnations of it.
	 */
	static final int PROOF = 5;

	/** Without a sign of life for so long the other process is gone. */
	static final Duration QUIET = Duration.ofMinutes(10);

	/** More processes than that are a restart loop, or somebody who guesses. */
	private static final int MOST_PROCESSES = 16;

	private static final Logger logger = LoggerFactory.getLogger("io.membership.swim.DuplicateUri");

	private final Scheduler scheduler;

	private final Transport transport;

	private final MemberTable table;

	private final Abilities abilities;

	private final Backoff toppings;

	private final long begunMicros;

	/** Signs of life of other processes with this URI, by boot id. */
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
				logger.info("No other process with the URI {} was heard of for {}", this.table.selfUri(), QUIET);
			}
			this.hasTwin = false;
			this.signs.clear();
		}
		return this.hasTwin;
	}

	/** Takes in a datagram, which is a sign of life if another process wrote it. */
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
	 * An outsider can repeat what the process before this one told itself. Nobody with
	 * this URI can be asked for a proof ({@code Freshness}), so it has to show by itself
	 * that it is not that old.
	 */
	private boolean mayBeRecorded(Message message, Rumor aboutMyself) {
		return this.transport.format().isAuthentic() && aboutMyself.incarnation() <= this.table.self().incarnation()
				&& !(message instanceof Message.Ping ping && ping.data().sentAt() > this.begunMicros);
	}

	/**
	 * Takes in a rumor that this node is alive in an incarnation that it never had.
	 * @return whether to top it now; otherwise it will be heard again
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
					"Another process uses this node's URI {}: its boot id is {}, this one's {}, and it was heard of"
							+ " from {}. Each process needs a URI of its own",
					this.table.selfUri(), bootId, this.abilities.bootId(), reporter);
		}
		this.lastSignNanos = this.scheduler.nanoTime();
	}

}

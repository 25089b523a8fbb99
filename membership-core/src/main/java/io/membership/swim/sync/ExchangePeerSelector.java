package io.membership.swim.sync;

import java.util.Comparator;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Capability;
import io.membership.swim.state.CapabilityNegotiator;
import io.membership.swim.state.MassJoinDetector;
import io.membership.swim.state.MemberTable;
import org.jspecify.annotations.Nullable;

/**
 * Selects the peer for a push-pull exchange of ranges. Normally, that is the member whose
 * digest has just differed from this node's digest.
 * <p>
 * During a {@linkplain MassJoinDetector mass join}, all member lists differ, and a node
 * would need many exchanges with random peers. A seed usually learns of the joins first,
 * so all nodes exchange with the seed that has the lowest URI instead. They do so less
 * often, to limit its load.
 * <p>
 * No node depends on that seed. If it sends nothing new, the next exchange uses a random
 * peer. If it knows less than this node, the members probably use different seeds, and
 * the next few exchanges do.
 */
public final class ExchangePeerSelector {

	/**
	 * The number of requests that all nodes together should send the seed in one protocol
	 * period.
	 */
	private static final int SEED_REQUESTS_PER_PERIOD = 100;

	/** The longest interval between exchanges with the seed, in protocol periods. */
	private static final int MAX_INTERVAL_PERIODS = 10;

	/** The number of exchanges with random peers after the seed lacked a member state. */
	static final int RANDOM_EXCHANGES = 4;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final CapabilityNegotiator capabilities;

	private final Supplier<Stream<MemberUri>> aliveSeeds;

	private boolean isSeedExchange;

	private boolean hasReceivedStates;

	private int randomExchangesLeft;

	public ExchangePeerSelector(Supplier<MembershipOptions> options, MemberTable table,
			CapabilityNegotiator capabilities, Supplier<Stream<MemberUri>> aliveSeeds) {
		this.options = options;
		this.table = table;
		this.capabilities = capabilities;
		this.aliveSeeds = aliveSeeds;
	}

	/**
	 * Returns the peer for an exchange that is due, or {@code null} to postpone the
	 * exchange.
	 * @param differingPeer the member whose digest differs
	 * @param sinceLastNanos the time since the last exchange started
	 */
	@Nullable MemberUri select(MemberUri differingPeer, long sinceLastNanos) {
		boolean avoidsSeed = this.randomExchangesLeft > 0 || (this.isSeedExchange && !this.hasReceivedStates);
		MemberUri seed = (this.table.massJoin().isActive() && !avoidsSeed) ? commonSeed() : null;
		if (seed != null && sinceLastNanos < seedIntervalNanos()) {
			return null;
		}
		this.randomExchangesLeft = Math.max(this.randomExchangesLeft - 1, 0);
		this.isSeedExchange = seed != null;
		this.hasReceivedStates = false;
		return (seed != null) ? seed : differingPeer;
	}

	/** Records that the current exchange has changed this node's member list. */
	void onStatesReceived() {
		this.hasReceivedStates = true;
	}

	/** Records that the peer of the current exchange lacked states that this node has. */
	void onStatesPushed() {
		if (this.isSeedExchange) {
			this.randomExchangesLeft = RANDOM_EXCHANGES;
		}
	}

	/**
	 * Returns the seed that all nodes select, or {@code null} if there is none or it is
	 * this node.
	 */
	private @Nullable MemberUri commonSeed() {
		return this.aliveSeeds.get()
			.filter((seed) -> this.capabilities.isSupportedBy(seed, Capability.VIEW_DIGEST))
			.min(Comparator.naturalOrder())
			.filter((seed) -> !this.table.isSelf(seed))
			.orElse(null);
	}

	private long seedIntervalNanos() {
		long period = this.options.get().protocolPeriod().toNanos();
		return Math.min(period / SEED_REQUESTS_PER_PERIOD * this.table.size(), period * MAX_INTERVAL_PERIODS);
	}

}

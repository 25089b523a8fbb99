package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Message.Ability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.support.Durations;
import io.membership.support.RecentDurations;
import io.membership.support.Sample;

/**
 * The ways to a member: how long the direct one takes, how to find out that it leads
 * nowhere, and through whom to try instead.
 */
final class Paths {

	/** A short pause of the member, or of this process, shall not cost datagrams. */
	private static final Duration SHORTEST_TIMEOUT = Duration.ofMillis(100);

	private static final Duration SHORTEST_UNTIL_KNOCK = Duration.ofMillis(50);

	/** The least time for which a reported crash is verified. */
	static final Duration MIN_FINAL_PING_TIMEOUT = Duration.ofMillis(20);

	private static final Duration MIN_UNTIL_HELPERS = Duration.ofMillis(5);

	/** Two for each of the two TCP connections, and one for the ping itself. */
	private static final int ROUND_TRIPS_TO_CONNECT = 5;

	/** How many to look at for a helper, so that a large mesh costs no more. */
	private static final int CANDIDATES = 64;

	private static final int SMALL_MESH = 24;

	private final Transport transport;

	private final AddressResolver resolver;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final MemberTable table;

	private final Abilities abilities;

	private final Messenger messenger;

	private final Refusals refusals;

	private final RecentDurations roundTrips = new RecentDurations();

	Paths(Transport transport, AddressResolver resolver, Supplier<MembershipOptions> options, LocalHealth health,
			MemberTable table, Abilities abilities, Messenger messenger, Refusals refusals) {
		this.transport = transport;
		this.resolver = resolver;
		this.options = options;
		this.health = health;
		this.table = table;
		this.abilities = abilities;
		this.refusals = refusals;
		this.messenger = messenger;
	}

	/**
	 * Returns how long to wait for a member before others are asked, 0 for not at all.
	 * Who is known to answer faster than the option says has less time, as in TCP (RFC
	 * 6298 §2); but no reference node, which does everything in one thread that may be
	 * busy.
	 */
	Duration timeout(MemberUri member) {
		Duration timeout = this.options.get().ackTimeout();
		Contact contact = this.table.contact(member);
		if (contact.roundTripTime() != null && this.options.get().uses(MembershipExtension.ADAPTIVE_TIMEOUT)
				&& this.abilities.isCapable(member)) {
			timeout = Durations.shorter(timeout, Durations.longer(SHORTEST_TIMEOUT, contact.late()));
		}
		return this.health.stretch(timeout);
	}

	/** Returns how long to wait before a knock, which costs less than to ask others. */
	Duration untilKnock(MemberUri member) {
		if (!this.options.get().uses(MembershipExtension.REFUSAL_PROBE) || !this.abilities.isCapable(member)) {
			return timeout(member);
		}
		Duration late = Durations.longer(SHORTEST_UNTIL_KNOCK, this.table.contact(member).late());
		return Durations.shorter(this.health.stretch(late), timeout(member));
	}

	void recordRoundTrip(Duration roundTrip) {
		this.roundTrips.add(roundTrip);
	}

	/**
	 * Returns how long to wait for the answer to a final ping. The time covers twice the
	 * member's round trip. It also covers twice this node's slow recent round trips,
	 * because most members of a large cluster have never been measured. A single slow
	 * sample is ignored: it is usually the first answer of a new process.
	 * @param isShort whether a short timeout is enough. It never is while members are
	 * reached by TCP, because the ping may try UDP first
	 */
	Duration finalPingTimeout(MemberUri member, boolean isShort) {
		Duration least = (isShort && this.transport.connectionDelay(member).isZero()) ? MIN_FINAL_PING_TIMEOUT
				: Durations.longer(this.options.get().ackTimeout(), MIN_FINAL_PING_TIMEOUT);
		return twoRoundTrips(member, least);
	}

	/** Returns how long to wait after a lifeline broke, before helpers are asked. */
	Duration untilHelpersAfterBreak(MemberUri member) {
		return twoRoundTrips(member, MIN_UNTIL_HELPERS);
	}

	private Duration twoRoundTrips(MemberUri member, Duration least) {
		Duration roundTrip = Durations.longer(this.roundTrips.secondLongest(),
				this.table.contact(member).steadyRoundTrip());
		return Durations.longer(this.health.stretch(least),
				Durations.shorter(roundTrip.multipliedBy(2), this.options.get().protocolPeriod()));
	}

	/**
	 * Returns the time that a probe may spend on opening TCP connections. A member's own
	 * round trip limits it, so that distant members do not slow the detection of near
	 * ones.
	 */
	Duration connectionDelay(MemberUri member) {
		Duration delay = this.transport.connectionDelay(member);
		Duration roundTrip = delay.isZero() ? null : this.table.contact(member).roundTripTime();
		return (roundTrip != null) ? Durations.shorter(delay, roundTrip.multipliedBy(ROUND_TRIPS_TO_CONNECT)) : delay;
	}

	/** Returns what a knock adds to the timeout. Helpers need the rest of the period. */
	static Duration patience(Duration timeout, Duration period) {
		return Durations.longer(Durations.shorter(period.minus(timeout), timeout), Duration.ZERO).dividedBy(2);
	}

	/**
	 * Sends a PING from another port, in a way that reveals whether the target's host
	 * lives and its process is gone (RFC 1122 §4.1.3.3). That is a second chance where a
	 * datagram was lost, and the quickest way to notice a crash. A refusal is not proof:
	 * a process that restarts refuses for a moment, and so does a rejecting firewall.
	 * {@link Refusals} decides whether it is reported.
	 * @param ping the data of this node's probe, or of one that it passed on
	 * @return whether this node {@linkplain #knocksAt knocks} there
	 */
	boolean knock(MemberUri target, ProbeData ping, Runnable onRefused) {
		if (!knocksAt(target)) {
			return false;
		}
		this.messenger.repeatPing(target, ping, () -> {
			if (this.refusals.record(target)) {
				onRefused.run();
			}
		});
		return true;
	}

	/** Returns whether a knock was refused so recently that another one is not needed. */
	boolean wasJustRefused(MemberUri target) {
		return this.refusals.isRecent(target);
	}

	/**
	 * At the dead as well. Behind a translation of addresses, a process may have taken
	 * the place of another one to which all that comes from the first port is still led.
	 */
	boolean knocksAt(MemberUri member) {
		Rumor known = this.table.get(member);
		return this.options.get().uses(MembershipExtension.REFUSAL_PROBE) && known != null
				&& known.status().compareTo(MemberStatus.DEAD) <= 0 && !this.table.isSelf(member);
	}

	/** Notes through whom a member answered, {@code null} if it did so itself. */
	void rememberGoBetween(MemberUri target, @Nullable MemberUri via) {
		if (!Objects.equals(this.table.notes(target).via(), via) && !this.table.isStranger(target)) {
			this.table.note(target, (notes) -> notes.setVia(via));
			this.resolver.reached(target, via);
		}
	}

	/**
	 * Returns whom to ask for help, one after the other until {@code null}: first who is
	 * likely to know more of the target, then one who can say that it hears nothing
	 * either, then anybody at random (SWIM §4.1), and last who may be gone with the
	 * target's host. That matters only in a small mesh: if a host with hundreds pauses,
	 * helpers from elsewhere would confirm a suspicion of each.
	 * @param watcher who had a lifeline to the target, if that matters
	 * @param needsWitness whether a crash is likely, so that one helper should run on a
	 * third host
	 */
	Supplier<@Nullable MemberUri> helpers(MemberUri target, @Nullable MemberUri watcher, boolean needsWitness) {
		MemberUri likely = (watcher != null) ? watcher : goBetween(target);
		MemberUri first = (!this.table.isReference() && canHelp(this.table.get(likely), target)) ? likely : null;
		Supplier<@Nullable MemberUri> anybody = atRandom(target, first);
		Deque<MemberUri> drawn = new ArrayDeque<>();
		MemberUri other;
		while (this.abilities.has(Ability.NEGATIVE_ACKS) && drawn.size() < CANDIDATES
				&& (other = anybody.get()) != null) {
			if (this.abilities.can(other, Ability.NEGATIVE_ACKS)) {
				drawn.addFirst(other);
				break;
			}
			drawn.add(other);
		}
		if (first != null) {
			drawn.addFirst(first);
		}
		MemberUri witness = needsWitness ? independentWitness(target, drawn.peekFirst()) : null;
		if (witness != null) {
			drawn.addFirst(witness);
		}
		return () -> drawn.isEmpty() ? anybody.get() : drawn.remove();
	}

	/** Draws a helper on a third host, unless the first helper already runs on one. */
	private @Nullable MemberUri independentWitness(MemberUri target, @Nullable MemberUri firstHelper) {
		Predicate<Rumor> isIndependent = (member) -> member.isAlive()
				&& this.table.witnesses().isOnThirdHost(member, this.table.selfUri(), target);
		Rumor first = this.table.get(firstHelper);
		if (first != null && isIndependent.test(first)) {
			return null;
		}
		return this.table.sample().some(1, isIndependent).stream().map(Rumor::uri).findFirst().orElse(null);
	}

	/**
	 * Returns who reached a member, or else anybody whom this node did not. Where only a
	 * few members connect two parts of a mesh, helpers drawn at random hardly ever do.
	 */
	private @Nullable MemberUri goBetween(MemberUri target) {
		List<MemberUri> unreached = this.table.noted((notes) -> notes.via() != null);
		return this.table.notes((unreached.isEmpty() || unreached.contains(target)) ? target : unreached.get(0)).via();
	}

	private Supplier<@Nullable MemberUri> atRandom(MemberUri target, @Nullable MemberUri except) {
		boolean hostMayBeGone = this.table.size() <= SMALL_MESH && this.abilities.has(Ability.NEGATIVE_ACKS)
				&& !Neighbours.are(target, this.table.selfUri());
		Sample<Rumor> members = this.table.sample();
		Queue<MemberUri> last = new ArrayDeque<>(0);
		return () -> {
			while (members.hasNext()) {
				Rumor other = members.next();
				if (!canHelp(other, target) || other.uri().equals(except)) {
					continue;
				}
				if (!hostMayBeGone || !Neighbours.are(other.uri(), target)) {
					return other.uri();
				}
				last.add(other.uri());
			}
			return last.poll();
		};
	}

	private boolean canHelp(@Nullable Rumor other, MemberUri target) {
		return other != null && other.isAlive() && !this.table.isSelf(other.uri()) && !other.uri().equals(target);
	}

}

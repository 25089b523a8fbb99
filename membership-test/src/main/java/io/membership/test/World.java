package io.membership.test;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.MembershipEvent;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Sealing;
import org.jspecify.annotations.Nullable;

/**
 * The state that all components of a {@link SimulatedMesh} share: virtual time, network,
 * members, listeners and counters.
 */
final class World {

	private final long seed;

	private final String replay;

	private final int size;

	private final VirtualTime time = new VirtualTime();

	private final Census census;

	private final Network network;

	private final Post post;

	private final DatagramCodec plain = new DatagramCodec(Sealing.none());

	private final TrafficCounters counters = new TrafficCounters();

	private final Invariants invariants;

	private final MemberHealth health;

	private final MemberClock[] clocks;

	private final @Nullable SimulatedMember[] members;

	private final BitSet deadHosts = new BitSet();

	private final List<EventListener> listeners = new ArrayList<>();

	private final List<PublishedListener> hearers = new ArrayList<>();

	private final List<Wiretap> wiretaps = new ArrayList<>();

	private StatusChanges changes = new StatusChanges();

	private boolean touched;

	private int running;

	World(SimulatedMeshBuilder setup, SplittableRandom random) {
		this.seed = setup.seed;
		this.replay = setup.replay.apply(setup.seed);
		this.size = setup.size + setup.newcomers;
		this.census = new Census(this.size, setup.uriLength);
		this.network = new Network(setup.link, this::touch);
		this.post = new Post(this, random);
		this.invariants = new Invariants(this);
		this.members = new SimulatedMember[this.size + 1];
		this.clocks = new MemberClock[this.size + 1];
		for (int member = 1; member <= this.size; member++) {
			int number = member;
			this.clocks[member] = new MemberClock(this.time, member, () -> touch(number));
		}
		this.health = new MemberHealth(this, this.size, setup.grace);
	}

	int size() {
		return this.size;
	}

	/** Returns the codec that all members without encryption share. */
	DatagramCodec plain() {
		return this.plain;
	}

	VirtualTime time() {
		return this.time;
	}

	Census census() {
		return this.census;
	}

	Network network() {
		return this.network;
	}

	Post post() {
		return this.post;
	}

	TrafficCounters counters() {
		return this.counters;
	}

	Invariants invariants() {
		return this.invariants;
	}

	MemberHealth health() {
		return this.health;
	}

	List<EventListener> listeners() {
		return this.listeners;
	}

	/** Returns the listeners for published events. */
	List<PublishedListener> hearers() {
		return this.hearers;
	}

	List<Wiretap> wiretaps() {
		return this.wiretaps;
	}

	MemberClock clock(int member) {
		return this.clocks[member];
	}

	// Members

	/** Returns the member with this number, or {@code null} if it is not running. */
	@Nullable SimulatedMember member(int member) {
		return (member < this.members.length) ? this.members[member] : null;
	}

	/**
	 * Returns the member with this number, and throws an exception if it is not running.
	 */
	SimulatedMember life(int member) {
		SimulatedMember running = member(member);
		if (running == null) {
			throw new IllegalStateException("Member " + member + " is not running");
		}
		return running;
	}

	/** Returns the number of running members. */
	int running() {
		return this.running;
	}

	/**
	 * Returns whether the host of a member is up. A host can be up while its member is
	 * stopped.
	 */
	boolean hostLives(int member) {
		return !this.deadHosts.get(member);
	}

	void crashHost(int member) {
		this.deadHosts.set(member);
	}

	void put(SimulatedMember member) {
		if (member(member.number()) != null) {
			throw new IllegalStateException("Member " + member.number() + " is already running");
		}
		this.deadHosts.clear(member.number());
		this.members[member.number()] = member;
		this.running++;
		touch(member.number());
	}

	void remove(SimulatedMember member) {
		this.members[member.number()] = null;
		this.running--;
		touch(member.number());
	}

	// Changes

	/**
	 * Records that the faults or the running state of a member have changed.
	 * {@link Network#EVERYBODY} stands for all members.
	 */
	void touch(int member) {
		this.touched = true;
		if (member != Network.EVERYBODY) {
			this.health.touched(member);
			return;
		}
		for (int each = 1; each <= this.size; each++) {
			this.health.touched(each);
		}
	}

	/** Records a change in a member list that does not affect a status. */
	void changed() {
		this.touched = true;
	}

	void changed(int observer, int subject, @Nullable MemberStatus status) {
		this.touched = true;
		this.changes.add(this.time.nanos(), observer, subject, status);
	}

	/** Returns whether anything changed since the last call. */
	boolean takeTouched() {
		boolean was = this.touched;
		this.touched = false;
		return was;
	}

	/** Starts and returns a new log of status changes. */
	StatusChanges newChanges() {
		this.changes = new StatusChanges();
		return this.changes;
	}

	void publish(int observer, Supplier<MembershipEvent> event) {
		if (!this.listeners.isEmpty()) {
			MembershipEvent happened = event.get();
			this.listeners.forEach((listener) -> listener.onEvent(observer, happened));
		}
	}

	SimulationError failure(String what, @Nullable Throwable cause) {
		return new SimulationError(what + "\n  in " + this + "\n  replay: " + this.replay, cause);
	}

	@Override
	public String toString() {
		return "cluster of " + this.size + " members with seed " + this.seed + " after " + this.time.elapsed();
	}

}

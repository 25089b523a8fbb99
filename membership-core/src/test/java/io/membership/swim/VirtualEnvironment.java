package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.membership.DropReason;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipObserver;
import io.membership.PublishedEvent;
import io.membership.message.Message;
import io.membership.message.WireFormat;
import io.membership.test.ManualTime;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Sealing;
import org.jspecify.annotations.Nullable;

/**
 * The world as one protocol sees it, without threads: virtual time, seeded randomness,
 * messages that are really encoded. Remembers everything that the protocol tells it.
 */
final class VirtualEnvironment implements Environment {

	private final ManualTime time;

	private final RandomGenerator random;

	private final Post post;

	private final Map<MemberUri, Member> view = new LinkedHashMap<>();

	private final List<MembershipEvent> events = new ArrayList<>();

	private final List<PublishedEvent> published = new ArrayList<>();

	private final Counts counts = new Counts();

	private final List<MemberUri> broadcastAddresses = new ArrayList<>();

	private DatagramCodec codec = new DatagramCodec(Sealing.none());

	private final List<@Nullable MemberUri> foreign = new ArrayList<>();

	private final List<MemberUri> doubted = new ArrayList<>();

	private final List<MemberUri> confirmed = new ArrayList<>();

	private final List<MemberUri> lossyPaths = new ArrayList<>();

	private final List<MemberUri> seeds = new ArrayList<>();

	private int searches;

	private boolean searchFailing;

	private final Map<MemberUri, List<MemberUri>> sharing = new HashMap<>();

	/** {@code null} as long as there can be none. */
	private @Nullable Map<MemberUri, LifelineListener> lifelines;

	private long cluster;

	private boolean speaksIpv6;

	private Duration clockAhead = Duration.ZERO;

	private Duration connectionDelay = Duration.ZERO;

	private final Set<MemberUri> reachedOnlyByTcp = new HashSet<>();

	VirtualEnvironment(ManualTime time, RandomGenerator random, Post post) {
		this.time = time;
		this.random = random;
		this.post = post;
	}

	/** Returns an environment in which every message is on its way for ever. */
	static VirtualEnvironment lonely() {
		return new VirtualEnvironment(new ManualTime(), new SplittableRandom(1),
				(to, message, datagram) -> SendResult.SENT);
	}

	ManualTime time() {
		return this.time;
	}

	/** Returns the members as readers see them. */
	Map<MemberUri, Member> view() {
		return this.view;
	}

	/** Returns all that was published, oldest first. */
	List<MembershipEvent> events() {
		return this.events;
	}

	Counts counts() {
		return this.counts;
	}

	DatagramCodec codec() {
		return this.codec;
	}

	/** Changes how datagrams are sealed, as a change of the key does. */
	void seal(Sealing sealing) {
		this.codec = new DatagramCodec(sealing);
	}

	/** Makes this one of a mesh with another name. */
	void setCluster(long cluster) {
		this.cluster = cluster;
	}

	List<@Nullable MemberUri> foreign() {
		return this.foreign;
	}

	/** Gives all datagrams the header of IPv6, which is 20 bytes longer. */
	void speakIpv6() {
		this.speaksIpv6 = true;
	}

	@Override
	public int inOnePiece(MemberUri to, int maxPacketSize) {
		return this.speaksIpv6 ? maxPacketSize - 20 : maxPacketSize;
	}

	/** Returns the members whose path was reported to drop large packets. */
	List<MemberUri> lossyPaths() {
		return this.lossyPaths;
	}

	@Override
	public void largePacketsLost(MemberUri member) {
		this.lossyPaths.add(member);
	}

	@Override
	public long cluster() {
		return this.cluster;
	}

	@Override
	public void foreign(@Nullable MemberUri peer, long cluster) {
		this.foreign.add(peer);
	}

	/**
	 * Makes lifelines possible, and returns who hears what the test lets become of each.
	 */
	Map<MemberUri, LifelineListener> withLifelines() {
		this.lifelines = new HashMap<>();
		return this.lifelines;
	}

	@Override
	public boolean acceptLifelines(boolean accepted) {
		return accepted && this.lifelines != null;
	}

	@Override
	public Cancellable openLifeline(MemberUri member, LifelineListener listener) {
		if (this.lifelines != null) {
			this.lifelines.put(member, listener);
		}
		return () -> {
		};
	}

	/** Returns whose addresses were doubted, once for each time. */
	List<MemberUri> doubted() {
		return this.doubted;
	}

	@Override
	public void recheckAddress(MemberUri member) {
		this.doubted.add(member);
	}

	/** Returns whose addresses were confirmed by an answer, once for each time. */
	List<MemberUri> confirmed() {
		return this.confirmed;
	}

	@Override
	public void confirmAddress(MemberUri member) {
		this.confirmed.add(member);
	}

	/** Lets the next search for seeds find these and no others. */
	void setSeeds(Collection<MemberUri> found) {
		this.seeds.clear();
		this.seeds.addAll(found);
	}

	/** Returns how often seeds were searched for. */
	int searches() {
		return this.searches;
	}

	@Override
	public void findSeeds(Consumer<Collection<MemberUri>> whenFound) {
		this.searches++;
		this.time.schedule(Duration.ofMillis(1), () -> whenFound.accept(List.copyOf(this.seeds)));
	}

	@Override
	public boolean isSearchFailing() {
		return this.searchFailing;
	}

	/** Lets whoever is asked for seeds have no answer. */
	void setSearchFailing(boolean failing) {
		this.searchFailing = failing;
	}

	/** Makes a member known to be where somebody else is looked for. */
	void setAt(MemberUri uri, MemberUri member) {
		this.sharing.put(uri, List.of(member));
	}

	@Override
	public Collection<MemberUri> at(MemberUri uri) {
		return this.sharing.getOrDefault(uri, List.of());
	}

	/** Sets the wall clock fast, or slow if negative. */
	void setClockAhead(Duration clockAhead) {
		this.clockAhead = clockAhead;
	}

	/** Makes members appear to be reached by TCP connections that take time to open. */
	void setConnectionDelay(Duration delay) {
		this.connectionDelay = delay;
	}

	@Override
	public Duration connectionDelay(MemberUri member) {
		return this.connectionDelay;
	}

	void reachOnlyByTcp(MemberUri member) {
		this.reachedOnlyByTcp.add(member);
	}

	@Override
	public boolean isReachedOnlyByTcp(MemberUri member) {
		return this.reachedOnlyByTcp.contains(member);
	}

	/** Attaches this host to one more network. */
	void addNetwork(MemberUri broadcastAddress) {
		this.broadcastAddresses.add(broadcastAddress);
	}

	@Override
	public long nowMicros() {
		return this.time.micros() + this.clockAhead.toNanos() / 1000;
	}

	@Override
	public long nanoTime() {
		return this.time.nanoTime();
	}

	@Override
	public RandomGenerator random() {
		return this.random;
	}

	@Override
	public SendResult send(MemberUri to, Message message) {
		return this.post.send(to, message, this.codec.encode(message));
	}

	@Override
	public void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		this.post.probeRefusal(to, message, this.codec.encode(message), onRefused);
	}

	@Override
	public Cancellable schedule(Duration delay, Runnable task) {
		return this.time.schedule(delay, task);
	}

	@Override
	public WireFormat format() {
		return this.codec;
	}

	@Override
	public List<MemberUri> broadcastAddresses(int port) {
		return this.broadcastAddresses;
	}

	@Override
	public void show(Sighting member) {
		this.view.put(member.known().uri(), member.toMember());
	}

	@Override
	public void hide(MemberUri uri) {
		this.view.remove(uri);
	}

	@Override
	public void changed(Supplier<MembershipEvent> event) {
		this.events.add(event.get());
	}

	/** Returns all that this node heard others publish, oldest first. */
	List<PublishedEvent> published() {
		return this.published;
	}

	@Override
	public void deliver(PublishedEvent event) {
		this.published.add(event);
	}

	@Override
	public MembershipObserver observer() {
		return this.counts;
	}

	/** Takes datagrams to wherever they go. */
	@FunctionalInterface
	interface Post {

		SendResult send(MemberUri to, Message message, byte[] datagram);

		/** Sends as well; here nobody refuses. */
		default void probeRefusal(MemberUri to, Message message, byte[] datagram, Runnable onRefused) {
			send(to, message, datagram);
		}

	}

	/** What an observer was told. */
	static final class Counts implements MembershipObserver {

		private final List<Duration> pauses = new ArrayList<>();

		private int multiplier = 1;

		@Override
		public void paused(Duration duration) {
			this.pauses.add(duration);
		}

		@Override
		public void healthChanged(int newMultiplier) {
			this.multiplier = newMultiplier;
		}

		List<Duration> pauses() {
			return this.pauses;
		}

		int multiplier() {
			return this.multiplier;
		}

		private final List<DropReason> dropped = new ArrayList<>();

		private final List<ProbeOutcome> probed = new ArrayList<>();

		private final List<Transition> transitions = new ArrayList<>();

		private int refusedEvents;

		@Override
		public void eventRefused() {
			this.refusedEvents++;
		}

		int refusedEvents() {
			return this.refusedEvents;
		}

		List<DropReason> dropped() {
			return this.dropped;
		}

		List<ProbeOutcome> probed() {
			return this.probed;
		}

		List<Transition> transitions() {
			return this.transitions;
		}

		@Override
		public void dropped(DropReason reason) {
			this.dropped.add(reason);
		}

		@Override
		public void probed(ProbeOutcome outcome, Duration elapsed) {
			this.probed.add(outcome);
		}

		@Override
		public void statusChanged(@Nullable MemberStatus from, MemberStatus to) {
			this.transitions.add(new Transition(from, to));
		}

	}

	/** A change of some member's status. */
	record Transition(@Nullable MemberStatus from, MemberStatus to) {

	}

}

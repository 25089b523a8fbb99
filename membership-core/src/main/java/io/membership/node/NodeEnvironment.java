package io.membership.node;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.membership.MemberUri;
import io.membership.MembershipEvent;
import io.membership.MembershipObserver;
import io.membership.PublishedEvent;
import io.membership.message.Message;
import io.membership.message.WireFormat;
import io.membership.net.AddressBook;
import io.membership.net.Platform;
import io.membership.net.SeedFinder;
import io.membership.swim.Cancellable;
import io.membership.swim.Environment;
import io.membership.swim.LifelineListener;
import io.membership.swim.SendResult;
import io.membership.swim.Sighting;
import org.jspecify.annotations.Nullable;

/**
 * Implements the protocol's {@link Environment} for a running node. It delegates to the
 * platform, the transport and the listeners. Confined to the protocol thread.
 */
final class NodeEnvironment implements Environment {

	private final Platform platform;

	private final Scheduler scheduler;

	private final RandomGenerator random;

	private final NodeEncryption encryption;

	private final Outbox sender;

	private final Receiver receiver;

	private final Detours tcpFallback;

	private final LostDatagrams lossDetector;

	private final Invitations lifelines;

	private final AddressBook addresses;

	private final AddressLearner addressLearner;

	private final OwnAddressMonitor ownAddressMonitor;

	private final SeedFinder seeds;

	private final MemberView view;

	private final MemberChangeHandler memberChanges;

	private final PublishedEventDispatcher publishedEvents;

	private final MembershipObserver observer;

	NodeEnvironment(Platform platform, Scheduler scheduler, RandomGenerator random, NodeEncryption encryption,
			Outbox sender, Receiver receiver, Detours tcpFallback, LostDatagrams lossDetector, Invitations lifelines,
			AddressBook addresses, AddressLearner addressLearner, OwnAddressMonitor ownAddressMonitor, SeedFinder seeds,
			MemberView view, MemberChangeHandler memberChanges, PublishedEventDispatcher publishedEvents,
			MembershipObserver observer) {
		this.platform = platform;
		this.scheduler = scheduler;
		this.random = random;
		this.encryption = encryption;
		this.sender = sender;
		this.receiver = receiver;
		this.tcpFallback = tcpFallback;
		this.lossDetector = lossDetector;
		this.lifelines = lifelines;
		this.addresses = addresses;
		this.addressLearner = addressLearner;
		this.ownAddressMonitor = ownAddressMonitor;
		this.seeds = seeds;
		this.view = view;
		this.memberChanges = memberChanges;
		this.publishedEvents = publishedEvents;
		this.observer = observer;
	}

	// Time and randomness

	@Override
	public long nowMicros() {
		return this.platform.wallMicros();
	}

	@Override
	public long nanoTime() {
		return this.platform.nanoTime();
	}

	@Override
	public Cancellable schedule(Duration delay, Runnable task) {
		return this.scheduler.schedule(delay, task);
	}

	@Override
	public RandomGenerator random() {
		return this.random;
	}

	// Transport

	@Override
	public SendResult send(MemberUri to, Message message) {
		return this.sender.send(to, message);
	}

	@Override
	public void probeRefusal(MemberUri to, Message message, Runnable onRefused) {
		this.sender.probeRefusal(to, message, onRefused);
	}

	@Override
	public int inOnePiece(MemberUri to, int maxPacketSize) {
		return this.sender.maxUnfragmentedSize(to, maxPacketSize);
	}

	@Override
	public void largePacketsLost(MemberUri member) {
		this.lossDetector.warn(member);
	}

	@Override
	public boolean acceptLifelines(boolean accepted) {
		return accepted && this.lifelines.isSupported();
	}

	@Override
	public Cancellable openLifeline(MemberUri member, LifelineListener listener) {
		return this.lifelines.keep(member, listener);
	}

	@Override
	public Duration connectionDelay(MemberUri member) {
		return this.tcpFallback.connectionDelay(placeOf(member));
	}

	@Override
	public boolean isReachedOnlyByTcp(MemberUri member) {
		return this.tcpFallback.isReachedOnlyByTcp(placeOf(member));
	}

	@Override
	public WireFormat format() {
		return this.encryption.codec();
	}

	@Override
	public long cluster() {
		return this.encryption.clusterTag();
	}

	@Override
	public Set<Long> clusters() {
		return this.encryption.acceptedClusterTags();
	}

	@Override
	public List<Integer> keys() {
		return this.encryption.keyFingerprints();
	}

	@Override
	public void foreign(@Nullable MemberUri peer, long cluster) {
		this.receiver.recordOtherCluster(peer, cluster);
	}

	// Addresses and seeds

	@Override
	public @Nullable InetSocketAddress placeOf(MemberUri member) {
		return this.addresses.known(member);
	}

	@Override
	public boolean isSameHost(MemberUri one, MemberUri other) {
		if (one.host().equals(other.host())) {
			return true;
		}
		InetSocketAddress first = placeOf(one);
		InetSocketAddress second = placeOf(other);
		return first != null && second != null && first.getAddress().equals(second.getAddress());
	}

	@Override
	public void recheckAddress(MemberUri member) {
		this.addresses.recheck(member);
		this.ownAddressMonitor.recheck();
	}

	@Override
	public void confirmAddress(MemberUri member) {
		this.addressLearner.confirm(member);
	}

	@Override
	public Collection<MemberUri> at(MemberUri uri) {
		return this.addresses.sharing(uri);
	}

	@Override
	public int ownAddress() {
		return this.ownAddressMonitor.gossipedIpv4();
	}

	@Override
	public List<MemberUri> broadcastAddresses(int port) {
		return this.ownAddressMonitor.broadcastAddresses(port);
	}

	@Override
	public void findSeeds(Consumer<Collection<MemberUri>> callback) {
		this.seeds.find(callback);
	}

	@Override
	public boolean isSearchFailing() {
		return this.seeds.isFailing();
	}

	@Override
	public boolean isNameMissing(Collection<MemberUri> contacted) {
		return this.seeds.isNameMissing() || contacted.stream().anyMatch((seed) -> this.addresses.known(seed) == null);
	}

	// Member list and events

	@Override
	public void show(Sighting member) {
		this.memberChanges.update(member);
	}

	@Override
	public void hide(MemberUri uri) {
		this.memberChanges.remove(uri);
	}

	@Override
	public void reached(MemberUri member, @Nullable MemberUri via) {
		this.view.setVia(member, via);
	}

	@Override
	public void changed(Supplier<MembershipEvent> event) {
		this.memberChanges.publish(event.get());
	}

	@Override
	public void deliver(PublishedEvent event) {
		this.publishedEvents.enqueue(event);
	}

	@Override
	public MembershipObserver observer() {
		return this.observer;
	}

}

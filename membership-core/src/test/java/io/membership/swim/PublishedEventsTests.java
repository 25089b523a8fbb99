package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.membership.EncryptionKey;
import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.MemberStatus;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.PublishedEvent;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.Publication;
import io.membership.message.Supplement;
import io.membership.publication.Publications;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Sealing;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests which members receive a published event, and when.
 */
class PublishedEventsTests {

	/** The rate limit that the wire protocol specifies. */
	private static final int PER_SECOND = 50;

	private static final int AT_ONCE = 100;

	private static final int JITTER = 10;

	private static final Duration KEPT = Duration.ofSeconds(30);

	private static final MembershipOptions ON = MembershipOptions.DEFAULTS;

	private static final Duration SOON = Duration.ofMillis(50);

	private static final Duration SECOND = Duration.ofSeconds(1);

	private static final int BOOT = 77;

	private final VirtualMesh mesh = new VirtualMesh(19);

	@Test
	void allOtherMembersReceiveAnEventPromptlyAndOnce() {
		List<VirtualNode> nodes = settled(20);
		publish(nodes.get(4), "prices-changed", List.of("EUR", 7L));
		this.mesh.advance(SOON);
		for (VirtualNode node : nodes) {
			if (node != nodes.get(4)) {
				PublishedEvent event = node.environment().published().get(0);
				assertThat(event.name()).isEqualTo("prices-changed");
				assertThat(event.value()).isEqualTo(List.of("EUR", 7L));
				assertThat(event.origin()).isEqualTo(uri(5));
				assertThat(event.age()).isLessThan(SOON);
			}
		}
		this.mesh.advance(Duration.ofMinutes(2));
		assertHeard(nodes, 1, nodes.get(4));
	}

	@Test
	void anEventNeedsNoValue() {
		List<VirtualNode> nodes = settled(2);
		publish(nodes.get(0), "reload", null);
		this.mesh.advance(SOON);
		assertThat(nodes.get(1).environment().published()).singleElement()
			.satisfies((event) -> assertThat(event.value()).isNull());
	}

	@ParameterizedTest
	@ValueSource(doubles = { 0.1, 0.3, 0.5 })
	@Tag("slow")
	void memberRequestsMissedEvents(double loss) {
		List<VirtualNode> nodes = settled(40);
		this.mesh.setLossEverywhere(loss);
		for (int i = 0; i < 5; i++) {
			publish(nodes.get(i), "event", i);
			this.mesh.advance(SECOND);
		}
		this.mesh.advance(Duration.ofSeconds(20));
		List<VirtualNode> others = nodes.subList(5, 40);
		assertHeard(others, 5, null);
		this.mesh.advance(Duration.ofMinutes(1));
		assertHeard(others, 5, null);
	}

	@Test
	void laterJoinerDoesNotReceiveEarlierEvents() {
		List<VirtualNode> nodes = settled(5);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(SOON);
		VirtualNode newcomer = join(6);
		this.mesh.advance(Duration.ofMinutes(2));
		assertThat(newcomer.environment().published()).isEmpty();
	}

	@Test
	void newMemberReceivesEventsPublishedAfterItJoined() {
		List<VirtualNode> nodes = settled(5);
		VirtualNode newcomer = join(6);
		this.mesh.advance(SOON);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(SOON);
		assertThat(newcomer.environment().published()).hasSize(1);
	}

	@Test
	void restartedMemberDoesNotReceiveAnEventAgain() {
		List<VirtualNode> nodes = settled(5);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(Duration.ofMillis(1));
		assertThat(nodes.get(3).environment().published()).hasSize(1);
		VirtualNode successor = nodes.get(3).restart(4).begin();
		successor.protocol().join(List.of(uri(1)), 0);
		this.mesh.advance(Duration.ofMinutes(2));
		assertThat(successor.environment().published()).isEmpty();
	}

	@Test
	void eventsOfARestartedOriginAreDelivered() {
		List<VirtualNode> nodes = settled(5);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(SOON);
		VirtualNode successor = nodes.get(0).restart(1).begin();
		successor.protocol().join(List.of(uri(2)), 0);
		this.mesh.advance(SECOND);
		publish(successor, "event", 2);
		this.mesh.advance(Duration.ofMinutes(1));
		assertHeard(nodes.subList(1, 5), 2, null);
		assertThat(successor.environment().published()).isEmpty();
	}

	@Test
	void memberReceivesEventsAfterAShortPartition() {
		List<VirtualNode> nodes = settled(6);
		isolate(nodes, 6);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(Duration.ofSeconds(10));
		assertThat(nodes.get(5).environment().published()).isEmpty();
		heal(nodes, 6);
		this.mesh.advance(Duration.ofMinutes(2));
		assertHeard(nodes, 1, nodes.get(0));
	}

	@Test
	void memberMissesEventsAfterALongPartition() {
		List<VirtualNode> nodes = settled(6);
		isolate(nodes, 6);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(KEPT.plusSeconds(1));
		heal(nodes, 6);
		this.mesh.advance(Duration.ofMinutes(2));
		assertThat(nodes.get(5).environment().published()).isEmpty();
		assertHeard(nodes.subList(1, 5), 1, null);
	}

	@Test
	void expiredEventCausesNoTraffic() {
		List<VirtualNode> nodes = settled(5);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(KEPT.plusSeconds(1));
		FakePeer peer = capable(9, nodes.get(0));
		this.mesh.advance(Duration.ofMinutes(1));
		assertThat(peer.received()).noneMatch((message) -> message.type() == MembershipObserver.MessageType.EVENTS);
	}

	@Test
	void memberWithoutTheCapabilityReceivesNoEvents() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer reference = this.mesh.peer(2).answering();
		FakePeer earlier = this.mesh.peer(3).answering().announcing(15);
		reference.tell(node.uri(), reference.alive(1));
		earlier.tell(node.uri(), earlier.alive(1));
		FakePeer capable = capable(4, node);
		this.mesh.advance(SECOND);
		publish(node, "event", 1);
		this.mesh.advance(Duration.ofSeconds(5));
		assertThat(capable.received(Message.Published.class)).hasSize(1);
		assertThat(capable.received(Message.RecentlyPublished.class)).isNotEmpty();
		for (FakePeer peer : List.of(reference, earlier)) {
			assertThat(peer.received()).noneMatch((message) -> message.type() == MembershipObserver.MessageType.EVENTS);
		}
	}

	@Test
	void nodeWithoutGossipNeitherPublishesNorReceives() {
		VirtualNode node = this.mesh.node(1).begin();
		assertThatExceptionOfType(EventRejectedException.class).isThrownBy(() -> publish(node, "event", 1))
			.withMessageContaining("gossip");
		FakePeer peer = this.mesh.peer(2);
		peer.tell(node.uri(), peer.alive(1));
		say(peer, node, event(1, 0));
		assertThat(node.environment().published()).isEmpty();
	}

	@Test
	void allMembersShareOneRateLimit() {
		List<VirtualNode> nodes = settled(5);
		publishMany(nodes.get(0), AT_ONCE);
		assertRefused(nodes.get(0));
		this.mesh.advance(SECOND);
		publishMany(nodes.get(3), PER_SECOND - 10);
		this.mesh.advance(Duration.ofMillis(100));
		publishMany(nodes.get(1), 10);
		nodes.forEach((node) -> assertThatExceptionOfType(EventRejectedException.class)
			.isThrownBy(() -> publishMany(node, 20)));
	}

	@Test
	void rateLimitRefillsWhileIdle() {
		List<VirtualNode> nodes = settled(3);
		for (int i = 0; i < 3; i++) {
			publishMany(nodes.get(i), AT_ONCE);
			assertRefused(nodes.get(i));
			this.mesh.advance(Duration.ofSeconds(3));
		}
		assertHeard(nodes, 2 * AT_ONCE, null);
	}

	/** Many instances publish cache evictions continuously. */
	@Test
	void evictionsLeaveRoomForOtherEvents() {
		List<VirtualNode> nodes = settled(40);
		int refused = 0;
		for (int i = 0; i < 10 * nodes.size(); i++) {
			try {
				publish(nodes.get(i % nodes.size()), "membership.cache", i);
			}
			catch (EventRejectedException ex) {
				refused++;
			}
			this.mesh.advance(Duration.ofMillis(12));
		}
		assertThat(refused).isBetween(1, 200);
		publishMany(nodes.get(0), AT_ONCE / 2 - 10);
	}

	private static void publishMany(VirtualNode node, int count) {
		IntStream.range(0, count).forEach((i) -> publish(node, "event", i));
	}

	private static void assertRefused(VirtualNode node) {
		assertThatExceptionOfType(EventRejectedException.class).isThrownBy(() -> publish(node, "event", 0))
			.withMessageContaining("50 events per second");
	}

	@Test
	void burstIsBatchedIntoFewPackets() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		IntStream.range(0, AT_ONCE).forEach((i) -> publish(node, "event", i));
		this.mesh.advance(Duration.ofMillis(100));
		List<Message.Published> received = peer.received(Message.Published.class);
		assertThat(received.stream().mapToInt((message) -> message.published().size()).sum()).isEqualTo(AT_ONCE);
		assertThat(received).hasSizeLessThan(6);
		assertThat(peer.sizes()).allMatch((size) -> size <= ON.maxPacketSize());
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void largestEventFillsAPacket(boolean encrypted) {
		List<VirtualNode> nodes = settled(3);
		if (encrypted) {
			nodes.forEach((node) -> node.environment().seal(Sealing.aes256Cbc(EncryptionKey.of("secret"))));
		}
		int largest = largest(nodes.get(0));
		assertThat(largest).isBetween(ON.maxPacketSize() - 100, ON.maxPacketSize() - 60);
		this.mesh.advance(SOON);
		assertHeard(nodes, 1, nodes.get(0));
		assertThat(this.mesh.largestDatagram()).isLessThanOrEqualTo(ON.maxPacketSize());
		assertThatExceptionOfType(InvalidPayloadException.class)
			.isThrownBy(() -> publish(nodes.get(0), "event", "x".repeat(largest + 1)))
			.withMessageContaining("1 bytes too large")
			.withMessageContaining("maximum packet size of 1472 bytes");
	}

	/** Publishes the longest text that fits. */
	private static int largest(VirtualNode node) {
		for (int length = ON.maxPacketSize(); length > 0; length--) {
			try {
				publish(node, "event", "x".repeat(length));
				return length;
			}
			catch (InvalidPayloadException ex) {
				// Retry with a shorter text
			}
		}
		return 0;
	}

	@ParameterizedTest
	@ValueSource(ints = { 256, 300, 65_507 })
	void eventsAreDeliveredWithAnyMaxPacketSize(int maxPacketSize) {
		MembershipOptions options = ON.toBuilder().maxPacketSize(maxPacketSize).build();
		List<VirtualNode> nodes = settled(20, options);
		this.mesh.setLossEverywhere(0.3);
		publishMany(nodes.get(0), 10);
		this.mesh.advance(Duration.ofSeconds(30));
		assertHeard(nodes, 10, nodes.get(0));
		assertThat(this.mesh.largestDatagram()).isLessThanOrEqualTo(maxPacketSize);
	}

	@Test
	void rumorsAreSentBeforeEvents() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		this.mesh.advance(Duration.ofSeconds(20));
		peer.forget();
		this.mesh.time().freeze(Duration.ofMillis(1));
		node.protocol().addMember(uri(3));
		publish(node, "event", 1);
		this.mesh.advance(SOON);
		List<Message> news = peer.received()
			.stream()
			.filter((message) -> message instanceof Message.Gossip || message instanceof Message.Published)
			.toList();
		assertThat(news.get(0)).isInstanceOf(Message.Gossip.class);
		assertThat(news.get(1)).isInstanceOf(Message.Published.class);
		assertThat(news.get(1).rumors()).isEmpty();
	}

	@Test
	void eventsPublishedBeforeLeavingAreDelivered() {
		List<VirtualNode> nodes = settled(5);
		publish(nodes.get(0), "event", 1);
		publish(nodes.get(0), "event", 2);
		publish(nodes.get(0), "event", 3);
		nodes.get(0).protocol().leave();
		this.mesh.advance(SOON);
		assertHeard(nodes.subList(1, 5), 3, null);
	}

	@Test
	void eventsFromANonMemberAreIgnored() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		this.mesh.advance(Duration.ofSeconds(5));
		FakePeer stranger = this.mesh.peer(2);
		say(stranger, node, event(1, 0));
		stranger.send(node.uri(), new Message.RecentlyPublished(stranger.uri(), List.of(5L, 0L), List.of()));
		this.mesh.advance(SOON);
		assertThat(node.environment().published()).isEmpty();
		assertThat(stranger.received()).isEmpty();
	}

	@Test
	void eventsOfAnUnlistedOriginAreIgnored() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		node.protocol().setAllowedMembers(List.of(uri(1), uri(2)));
		this.mesh.advance(Duration.ofSeconds(5));
		say(peer, node, new Publication(uri(3), BOOT, 1, 0, DatagramCodec.publication("event", 1)), event(1, 0));
		assertThat(node.environment().published()).extracting(PublishedEvent::origin).containsExactly(uri(2));
	}

	@Test
	void oldEventsAreIgnored() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		this.mesh.advance(Duration.ofSeconds(10));
		say(peer, node, event(1, 12_000), event(2, Long.MAX_VALUE), event(3, 9000));
		assertThat(node.environment().published()).hasSize(1);
		this.mesh.advance(Duration.ofSeconds(30));
		say(peer, node, event(4, 30_001), event(5, 29_000));
		assertThat(node.environment().published()).hasSize(2);
	}

	@Test
	void pauseIsAddedToTheAgeOfQueuedEvents() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		this.mesh.advance(Duration.ofMinutes(1));
		peer.send(node.uri(), new Message.Published(peer.uri(), List.of(event(1, 500)), List.of()));
		this.mesh.time().freeze(Duration.ofSeconds(5));
		this.mesh.advance(SOON);
		assertThat(node.environment().published()).singleElement()
			.satisfies((event) -> assertThat(event.age()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(7)));
		peer.send(node.uri(), new Message.Published(peer.uri(), List.of(event(2, 500)), List.of()));
		this.mesh.time().freeze(Duration.ofSeconds(40));
		this.mesh.advance(SOON);
		assertThat(node.environment().published()).hasSize(1);
	}

	@Test
	void eventPublishedRightAfterAPauseIsDelivered() {
		List<VirtualNode> nodes = settled(2);
		this.mesh.time().freeze(Duration.ofMinutes(1));
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(Duration.ofMillis(200));
		assertThat(nodes.get(0).environment().published()).isEmpty();
		this.mesh.advance(SECOND);
		assertHeard(nodes, 1, nodes.get(0));
	}

	@Test
	void suspendedMachineDoesNotResendEarlierEvents() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		this.mesh.advance(Duration.ofSeconds(5));
		publish(node, "event", 1);
		this.mesh.advance(SECOND);
		Message.RecentlyPublished recent = peer.last(Message.RecentlyPublished.class);
		node.environment().setClockAhead(Duration.ofHours(1));
		this.mesh.advance(Duration.ofMillis(500));
		peer.forget();
		peer.send(node.uri(), new Message.MissedPublished(peer.uri(), List.of(recent.recent().get(0)), List.of()));
		this.mesh.advance(Duration.ofSeconds(5));
		assertThat(peer.received()).noneMatch((message) -> message.type() == MembershipObserver.MessageType.EVENTS);
	}

	@Test
	void aClockThatIsSetBackChangesNothing() {
		List<VirtualNode> nodes = settled(4);
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(SOON);
		nodes.forEach((node) -> node.environment().setClockAhead(Duration.ofHours(-1)));
		publish(nodes.get(0), "event", 2);
		this.mesh.advance(Duration.ofMinutes(2));
		assertHeard(nodes, 2, nodes.get(0));
	}

	@Test
	void aFloodIsBounded() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		this.mesh.advance(Duration.ofSeconds(5));
		for (int i = 0; i < 2 * 8192; i += 16) {
			say(peer, node, IntStream.range(i, i + 16).mapToObj((n) -> event(n + 1, 0)).toArray(Publication[]::new));
		}
		int heard = node.environment().published().size();
		int budget = AT_ONCE + PER_SECOND;
		assertThat(heard).isBetween(budget, budget + JITTER + 2);
		this.mesh.advance(KEPT.multipliedBy(2).plusSeconds(1));
		say(peer, node, event(100_000, 0));
		assertThat(node.environment().published()).hasSize(heard + 1);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 1900 })
	void packetWithTooManyEventsDoesNotBlockOtherPublishers(int origins) {
		List<VirtualNode> nodes = settled(4);
		FakePeer peer = capable(9, nodes.get(0));
		this.mesh.advance(SECOND);
		say(peer, nodes.get(0), IntStream.range(0, 1900)
			.mapToObj(
					(n) -> new Publication(uri(9 + n % origins), BOOT, n + 1, 0, DatagramCodec.publication("e", null)))
			.toArray(Publication[]::new));
		this.mesh.advance(SOON);
		assertHeard(nodes, AT_ONCE, null);
		nodes.forEach((node) -> publishMany(node, 5));
		this.mesh.advance(SOON);
		assertHeard(nodes, AT_ONCE + 15, null);
	}

	@Test
	void continuousFloodDoesNotStarveOtherPublishers() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		for (int i = 0; i < 2000; i += 20) {
			this.mesh.advance(Duration.ofMillis(100));
			say(peer, node, IntStream.range(i, i + 20).mapToObj((n) -> event(n + 1, 0)).toArray(Publication[]::new));
			publish(node, "event", i);
		}
		assertThat(peer.received(Message.Published.class)).flatExtracting(Message.Published::published)
			.filteredOn((event) -> event.origin().equals(node.uri()))
			.hasSizeGreaterThan(98);
	}

	@Test
	void simultaneousBurstsOfAllMembersAreDelivered() {
		List<VirtualNode> nodes = settled(6);
		nodes.forEach((node) -> publishMany(node, AT_ONCE));
		this.mesh.advance(SECOND);
		assertHeard(nodes, 5 * AT_ONCE, null);
	}

	@ParameterizedTest
	@ValueSource(doubles = { 0.05, 0.2, 0.3 })
	void lossesInABurstBetweenTwoMembersAreRepairedPromptly(double loss) {
		List<VirtualNode> nodes = settled(2);
		this.mesh.setLossEverywhere(loss);
		IntStream.range(0, AT_ONCE).forEach((i) -> publish(nodes.get(0), "event", "x".repeat(1200)));
		this.mesh.advance(Duration.ofSeconds(2));
		assertHeard(nodes, AT_ONCE, nodes.get(0));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void newMemberReceivesAnEventThatOnlyOtherMembersRelay(boolean originAnswers) {
		List<VirtualNode> nodes = settled(5);
		publish(nodes.get(2), "before", null);
		this.mesh.advance(SOON);
		VirtualNode newcomer = join(6);
		this.mesh.advance(Duration.ofMillis(100));
		this.mesh.cut(uri(3), uri(6));
		publish(nodes.get(2), "after", null);
		this.mesh.advance(Duration.ofMillis(20));
		if (originAnswers) {
			this.mesh.heal(uri(3), uri(6));
		}
		this.mesh.advance(originAnswers ? SOON : SECOND);
		assertThat(newcomer.environment().published()).extracting(PublishedEvent::name).containsExactly("after");
	}

	@Test
	void newMemberDropsAnEventThatAPeerReportsAsOlderThanItsStart() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer paused = capable(3, node);
		capable(2, node);
		FakePeer witness = this.mesh.peer(4);
		this.mesh.advance(Duration.ofMillis(200));
		say(paused, node, event(1, 100));
		witness.send(node.uri(),
				new Message.RecentlyPublished(witness.uri(), List.of(event(1, 0).id(), 900L), List.of()));
		this.mesh.advance(SECOND);
		say(paused, node, event(1, 1100));
		assertThat(node.environment().published()).isEmpty();
	}

	@Test
	void oldDuplicateIsIgnoredRegardlessOfItsClaimedAge() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		this.mesh.advance(SECOND);
		say(peer, node, event(1, 0));
		this.mesh.advance(Duration.ofMinutes(5));
		say(peer, node, event(1, 0), event(2, 0));
		assertThat(node.environment().published()).extracting(PublishedEvent::value).containsExactly(1L, 2L);
	}

	@Test
	void offersFromAnUnresponsiveAddressCauseLimitedTraffic() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		this.mesh.advance(Duration.ofSeconds(20));
		FakePeer silent = this.mesh.peer(2);
		silent.tell(node.uri(), silent.alive(1));
		Message offer = new Message.RecentlyPublished(silent.uri(), List.of(1L, 15_000L), List.of());
		for (int i = 0; i < 20; i++) {
			silent.send(node.uri(), offer);
			this.mesh.advance(Duration.ofMillis(200));
		}
		assertThat(silent.received(Message.Ping.class)).filteredOn((ping) -> ping.data().extra().containsKey("b"))
			.hasSizeBetween(1, 20);
	}

	@Test
	void forgedEventCannotExhaustTheSequenceNumbersOfAnOrigin() {
		List<VirtualNode> nodes = settled(3);
		say(capable(9, nodes.get(1)), nodes.get(1), new Publication(uri(1), nodes.get(0).parts().abilities().bootId(),
				Long.MAX_VALUE, 0, DatagramCodec.publication("forged", null)));
		this.mesh.advance(Duration.ofMinutes(2));
		publish(nodes.get(0), "event", 1);
		this.mesh.advance(SOON);
		assertHeard(nodes, 2, nodes.get(0));
	}

	/**
	 * The machine may have been restored from a snapshot, which would repeat sequence
	 * numbers.
	 */
	@Test
	void clockJumpStartsANewSequence() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		publishMany(node, 2);
		this.mesh.advance(SOON);
		node.environment().setClockAhead(Duration.ofMinutes(1));
		publish(node, "event", 3);
		this.mesh.advance(SOON);
		List<Publication> told = peer.received(Message.Published.class)
			.stream()
			.flatMap((message) -> message.published().stream())
			.toList();
		assertThat(told).extracting(Publication::number).containsExactly(1L, 2L, 1L);
		assertThat(told).extracting(Publication::id).doesNotHaveDuplicates();
	}

	@Test
	void eventTooLargeToForwardIsDeliveredButNotRetained() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		FakePeer peer = capable(2, node);
		this.mesh.advance(SECOND);
		say(peer, node, new Publication(uri(2), BOOT, 1, 0, DatagramCodec.publication("event", new byte[65_000])));
		this.mesh.advance(SECOND);
		assertThat(node.environment().published()).hasSize(1);
		assertThat(peer.received(Message.RecentlyPublished.class)).isEmpty();
	}

	@Test
	void acceptedEventThatCannotBeSentIsCounted() {
		VirtualNode node = this.mesh.node(1, ON).begin();
		capable(2, node);
		publish(node, "first", 1);
		publish(node, "waiting", new byte[1200]);
		node.protocol().setOptions(ON.toBuilder().maxPacketSize(1000).build());
		this.mesh.advance(Duration.ofSeconds(1));
		assertThat(node.environment().counts().refusedEvents()).isOne();
	}

	private static Publication event(long number, long age) {
		return new Publication(uri(2), BOOT, number, age, DatagramCodec.publication("event", number));
	}

	private void say(FakePeer peer, VirtualNode to, Publication... events) {
		peer.send(to.uri(), new Message.Published(peer.uri(), List.of(events), List.of()));
		this.mesh.advance(Duration.ofMillis(1));
	}

	/** Returns a member that supports events. */
	private FakePeer capable(int number, VirtualNode node) {
		int abilities = Ability.PUBLICATIONS.bit() | Ability.GOSSIP.bit();
		FakePeer peer = this.mesh.peer(number).answering().announcing(abilities);
		peer.tell(node.uri(), peer.alive(1).with(Supplement.ofSelf(abilities, BOOT)));
		this.mesh.advance(Duration.ofMillis(1));
		return peer;
	}

	private List<VirtualNode> settled(int size) {
		return settled(size, ON);
	}

	private List<VirtualNode> settled(int size, MembershipOptions options) {
		List<VirtualNode> nodes = new ArrayList<>(this.mesh.star(size, options));
		this.mesh.until("all know all", Duration.ofMinutes(1),
				() -> nodes.stream().allMatch((node) -> node.seesAlive(size)));
		this.mesh.advance(Duration.ofSeconds(3));
		return nodes;
	}

	private VirtualNode join(int number) {
		VirtualNode newcomer = this.mesh.node(number, ON).begin();
		newcomer.protocol().join(List.of(uri(1)), 0);
		return newcomer;
	}

	private void isolate(List<VirtualNode> nodes, int number) {
		nodes.forEach((node) -> this.mesh.cut(node.uri(), uri(number)));
	}

	private void heal(List<VirtualNode> nodes, int number) {
		nodes.forEach((node) -> this.mesh.heal(node.uri(), uri(number)));
		this.mesh.until("it is back", Duration.ofMinutes(1),
				() -> nodes.stream().allMatch((node) -> node.sees(nodes.get(number - 1), MemberStatus.ALIVE)));
	}

	private static void publish(VirtualNode node, String name, Object value) {
		Publications.of(node.protocol()).publish(DatagramCodec.publication(name, value));
	}

	private void assertHeard(List<VirtualNode> nodes, int events, VirtualNode origin) {
		for (VirtualNode node : nodes) {
			assertThat(node.environment().published()).as("%s in %s", node, this.mesh)
				.hasSize((node == origin) ? 0 : events);
		}
	}

}

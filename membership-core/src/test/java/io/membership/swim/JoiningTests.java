package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how a node joins a cluster through configured seeds, discovered seeds and
 * broadcast.
 */
class JoiningTests {

	private static final Duration A_MOMENT = Duration.ofMillis(2);

	private final VirtualMesh mesh = new VirtualMesh(3);

	private final VirtualNode node = this.mesh.node(1);

	private final FakePeer seed = this.mesh.peer(2);

	private final ListAppender<ILoggingEvent> log = new ListAppender<>();

	@BeforeEach
	void listenToTheLog() {
		this.log.start();
		logger().addAppender(this.log);
	}

	@AfterEach
	void close() {
		logger().detachAppender(this.log);
	}

	private static Logger logger() {
		return (Logger) LoggerFactory.getLogger(Isolation.class);
	}

	@Test
	void everySeedIsContactedImmediately() {
		FakePeer other = this.mesh.peer(3);
		join(this.seed.uri(), other.uri());
		this.mesh.advance(A_MOMENT);
		assertThat(List.of(greetings(this.seed), greetings(other))).containsExactly(1, 1);
	}

	@Test
	void joinRequestIsAPingWithARumorAboutThisNode() {
		join(this.seed.uri());
		this.mesh.advance(A_MOMENT);
		assertThat(this.seed.last(Message.Ping.class).rumors()).extracting(Rumor::uri).containsExactly(this.node.uri());
	}

	@Test
	void seedIsNotAMemberBeforeItAnswers() {
		join(this.seed.uri());
		this.mesh.advance(Duration.ofSeconds(60));
		assertThat(this.node.statusOf(this.seed)).isNull();
	}

	@Test
	void aSeedThatAnswersIsAMember() {
		VirtualNode mate = this.mesh.node(3).begin();
		join(mate.uri());
		this.mesh.advance(A_MOMENT);
		assertThat(this.node.statusOf(mate)).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void thisNodeIsNotContactedIfItIsASeed() {
		join(this.node.uri());
		this.mesh.advance(Duration.ofMillis(900));
		int aProbeASyncAndTheirAnswers = 4;
		assertThat(this.mesh.datagrams()).isEqualTo(aProbeASyncAndTheirAnswers);
	}

	@Test
	void retriesBackOffUpToThirtySeconds() {
		join(this.seed.uri());
		assertThat(pauses(this.seed, 10)).extracting(Duration::toMillis)
			.satisfiesExactly(aboutSeconds(1), aboutSeconds(2), aboutSeconds(4), aboutSeconds(8), aboutSeconds(16),
					aboutSeconds(30), aboutSeconds(30), aboutSeconds(30), aboutSeconds(30), aboutSeconds(30));
	}

	@Test
	void warningIsLoggedIfNoSeedAnswers() {
		join(this.seed.uri());
		this.mesh.advance(Duration.ofSeconds(3));
		assertThat(this.log.list).isEmpty();
		this.mesh.advance(Duration.ofSeconds(60));
		assertThat(this.log.list).extracting(ILoggingEvent::getFormattedMessage)
			.singleElement(InstanceOfAssertFactories.STRING)
			.contains("No seed responded", this.seed.uri().toString(), "a seed is running", "membership.encryption.key",
					"membership.cluster-name")
			.doesNotContain("UDP");
	}

	@Test
	void nodeWithoutOtherSeedsLogsNoWarning() {
		join(this.node.uri());
		this.mesh.advance(Duration.ofSeconds(60));
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void nodeThatJoinedLogsNoWarning() {
		join(this.mesh.node(3).begin().uri(), this.seed.uri());
		this.mesh.advance(Duration.ofSeconds(60));
		assertThat(this.log.list).isEmpty();
	}

	@Test
	void nodeWithSilentSeedsIsIsolatedUntilAMemberAnswers() {
		join(this.seed.uri());
		this.mesh.advance(Duration.ofSeconds(3));
		assertThat(isUnanswered()).isFalse();
		this.mesh.advance(Duration.ofSeconds(17));
		assertThat(isUnanswered()).isTrue();
		this.mesh.node(3).begin().protocol().greet(this.node.uri());
		this.mesh.advance(Duration.ofSeconds(3));
		assertThat(isUnanswered()).isFalse();
	}

	@Test
	void seedsDiscoveredLateGetTimeToAnswer() {
		join();
		this.mesh.advance(Duration.ofMinutes(1));
		find(this.seed.uri());
		this.mesh.until("the seed is contacted", Duration.ofSeconds(31), () -> greetings(this.seed) > 0);
		this.mesh.advance(Duration.ofSeconds(8));
		assertThat(isUnanswered()).isFalse();
		this.mesh.advance(Duration.ofSeconds(4));
		assertThat(isUnanswered()).isTrue();
	}

	/**
	 * Seed discovery fails, for example, while the database that lists the seeds is down.
	 */
	@Test
	void nodeIsIsolatedWhileSeedDiscoveryFails() {
		this.node.environment().setSearchFailing(true);
		join();
		this.mesh.advance(Duration.ofSeconds(12));
		assertThat(isUnanswered()).isTrue();
		this.node.environment().setSearchFailing(false);
		this.mesh.advance(Duration.ofSeconds(2));
		assertThat(isUnanswered()).isFalse();
	}

	@Test
	void nodeWithoutSeedsIsIsolatedWhenAllMembersStopAnswering() {
		FakePeer other = this.mesh.peer(3).answering();
		this.node.begin(other);
		this.node.protocol().join(List.of(), 0);
		this.mesh.advance(Duration.ofSeconds(20));
		assertThat(isUnanswered()).isFalse();
		other.silent();
		this.mesh.advance(Duration.ofSeconds(60));
		assertThat(isUnanswered()).isTrue();
	}

	@Test
	void nodeIsNotIsolatedAfterAllMembersLeaveGracefully() {
		this.node.begin(this.seed.answering());
		this.node.protocol().join(List.of(this.node.uri(), this.seed.uri()), 0);
		this.mesh.advance(Duration.ofSeconds(5));
		this.seed.silent();
		this.seed.tell(this.node.uri(), this.seed.rumor(MemberStatus.LEFT, 1));
		this.mesh.advance(Duration.ofSeconds(60));
		assertThat(this.node.statusOf(this.seed)).isEqualTo(MemberStatus.LEFT);
		assertThat(isUnanswered()).isFalse();
	}

	private boolean isUnanswered() {
		return this.node.protocol().state().unanswered();
	}

	@Test
	void retryDelaysAreJittered() {
		join(this.seed.uri());
		VirtualNode other = this.mesh.node(4).begin();
		FakePeer otherSeed = this.mesh.peer(5);
		other.protocol().join(List.of(otherSeed.uri()), 0);
		this.mesh.until("the first node retries", Duration.ofSeconds(3),
				() -> greetings(this.seed) + greetings(otherSeed) == 3);
		this.mesh.advance(A_MOMENT);
		assertThat(greetings(this.seed) + greetings(otherSeed)).isEqualTo(3);
	}

	@Test
	@Tag("slow")
	void retriesContinueIndefinitely() {
		join(this.seed.uri());
		this.mesh.advance(Duration.ofHours(10));
		this.seed.forget();
		this.mesh.advance(Duration.ofSeconds(37));
		assertThat(greetings(this.seed)).isPositive();
	}

	@Test
	void aliveSeedIsNotContactedAgain() {
		join(this.seed.answering().uri());
		this.seed.tell(this.node.uri(), this.seed.alive(1));
		this.mesh.advance(Duration.ofMillis(1500));
		int before = this.node.environment().counts().probed().size();
		this.mesh.advance(Duration.ofSeconds(60));
		assertThat(this.node.environment().counts().probed().size() - before).isEqualTo(60);
	}

	@Test
	void missingSeedIsStillContactedAfterJoining() {
		VirtualNode mate = this.mesh.node(3).begin();
		join(this.seed.uri(), mate.uri());
		this.mesh.advance(Duration.ofMinutes(10));
		this.seed.forget();
		this.mesh.advance(Duration.ofSeconds(37));
		assertThat(greetings(this.seed)).isPositive();
	}

	@Test
	void twoClustersMergeWhenTheirSharedSeedStarts() {
		VirtualNode one = this.mesh.node(11);
		VirtualNode other = this.mesh.node(12);
		for (VirtualNode islander : List.of(one, other)) {
			VirtualNode mate = this.mesh.node(islander.equals(one) ? 13 : 14).begin();
			islander.begin();
			islander.protocol().join(List.of(this.node.uri(), mate.uri()), 0);
		}
		this.mesh.advance(Duration.ofMinutes(2));
		this.node.begin();
		this.mesh.advance(Duration.ofSeconds(50));
		assertThat(one.statusOf(other)).as("%s", this.mesh).isEqualTo(MemberStatus.ALIVE);
	}

	@Test
	void nodeWithPeersDoesNotBroadcast() {
		VirtualNode mate = this.mesh.node(3).begin();
		FakePeer network = joinWithBroadcast(mate);
		this.mesh.advance(Duration.ofSeconds(3));
		network.forget();
		this.mesh.advance(Duration.ofMinutes(5));
		assertThat(greetings(network)).isZero();
	}

	@Test
	void nodeBroadcastsSoonAfterLosingItsPeers() {
		VirtualNode mate = this.mesh.node(3).begin();
		FakePeer network = joinWithBroadcast(mate);
		this.mesh.advance(Duration.ofMinutes(5));
		network.forget();
		mate.crash();
		this.mesh.until("the other member is suspected", Duration.ofSeconds(10),
				() -> this.node.sees(mate, MemberStatus.SUSPECT));
		Duration greeted = this.mesh.until("a broadcast is sent", Duration.ofSeconds(10), () -> greetings(network) > 0);
		assertThat(greeted).isLessThan(Duration.ofMillis(1300));
	}

	@Test
	void broadcastsBackOffAfterLosingAllPeers() {
		VirtualNode mate = this.mesh.node(3).begin();
		FakePeer network = joinWithBroadcast(mate);
		this.mesh.advance(Duration.ofMinutes(5));
		mate.crash();
		network.forget();
		this.mesh.until("a broadcast is sent", Duration.ofSeconds(20), () -> greetings(network) > 0);
		assertThat(pauses(network, 3)).extracting(Duration::toMillis)
			.satisfiesExactly(aboutSeconds(2), aboutSeconds(4), aboutSeconds(8));
	}

	@Test
	void aSeedThatComesUpLateIsFound() {
		join(uri(7));
		this.mesh.advance(Duration.ofSeconds(100));
		VirtualNode late = this.mesh.node(7).begin();
		assertThat(this.mesh.until("the seed is a member", Duration.ofMinutes(1),
				() -> this.node.sees(late, MemberStatus.ALIVE)))
			.isLessThan(Duration.ofSeconds(37));
	}

	@Test
	void membersReconnectAfterANetworkPartitionHeals() {
		VirtualNode mate = this.mesh.node(3).begin();
		join(mate.uri());
		this.mesh.advance(Duration.ofSeconds(3));
		this.mesh.cut(this.node.uri(), mate.uri());
		this.mesh.advance(Duration.ofMinutes(2));
		this.mesh.heal(this.node.uri(), mate.uri());
		this.mesh.advance(Duration.ofSeconds(4));
		assertThat(List.of(this.node.statusOf(mate), mate.statusOf(this.node))).as("%s", this.mesh)
			.containsOnly(MemberStatus.ALIVE);
	}

	@Test
	void broadcastAddressesAreContacted() {
		FakePeer broadcast = this.mesh.peer(8);
		this.node.environment().addNetwork(broadcast.uri());
		this.node.begin();
		this.node.protocol().join(List.of(), 3301);
		this.mesh.advance(Duration.ofSeconds(20));
		assertThat(greetings(broadcast)).isEqualTo(5);
	}

	@Test
	void broadcastAddressesAreNotContactedWithoutABroadcastPort() {
		FakePeer broadcast = this.mesh.peer(8);
		this.node.environment().addNetwork(broadcast.uri());
		join();
		this.mesh.advance(Duration.ofSeconds(20));
		assertThat(greetings(broadcast)).isZero();
	}

	@Test
	void stoppedNodeContactsNoSeed() {
		join(this.seed.uri());
		this.node.protocol().stop();
		this.mesh.advance(A_MOMENT);
		this.seed.forget();
		this.mesh.advance(Duration.ofMinutes(5));
		assertThat(this.seed.received()).isEmpty();
	}

	@Test
	void retryDelayIsAtLeastTheProtocolPeriod() {
		MembershipOptions slow = MembershipOptions.REFERENCE.toBuilder()
			.protocolPeriod(Duration.ofSeconds(60))
			.antiEntropyPeriod(Duration.ofSeconds(60))
			.suspectTimeout(Duration.ofSeconds(60))
			.build();
		VirtualNode patient = this.mesh.node(4, slow).begin();
		patient.protocol().join(List.of(this.seed.uri()), 0);
		assertThat(pauses(this.seed, 2)).extracting(Duration::toMillis)
			.satisfiesExactly(aboutSeconds(60), aboutSeconds(60));
	}

	@Test
	void discoveredSeedIsContactedImmediately() {
		find(this.seed.uri());
		join();
		this.mesh.advance(A_MOMENT.multipliedBy(2));
		assertThat(greetings(this.seed)).isOne();
	}

	@Test
	void discoveredSeedIsRetriedWithBackoff() {
		find(this.seed.uri());
		join();
		this.mesh.advance(A_MOMENT);
		assertThat(pauses(this.seed, 4)).extracting(Duration::toMillis)
			.satisfiesExactly(aboutSeconds(1), aboutSeconds(2), aboutSeconds(4), aboutSeconds(8));
	}

	@Test
	void discoveryContinuesIndefinitelyWithoutResults() {
		join();
		this.mesh.advance(Duration.ofHours(10));
		int before = this.node.environment().searches();
		find(this.seed.uri());
		this.mesh.until("the seed is contacted", Duration.ofSeconds(31), () -> greetings(this.seed) > 0);
		assertThat(this.node.environment().searches() - before).isOne();
	}

	@Test
	void discoveryIsRateLimitedEvenWithoutResults() {
		join();
		this.mesh.advance(Duration.ofHours(1));
		assertThat(this.node.environment().searches()).isBetween(120, 250);
	}

	@Test
	void discoveryRunsEveryThirtySecondsIfNoSeedIsMissing() {
		VirtualNode mate = this.mesh.node(3).begin();
		find(mate.uri());
		join();
		this.mesh.advance(Duration.ofMinutes(1));
		int before = this.node.environment().searches();
		this.mesh.advance(Duration.ofMinutes(10));
		assertThat(this.node.environment().searches() - before).isBetween(19, 20);
	}

	@Test
	void discoveryRunsSoonAfterLosingAllPeers() {
		VirtualNode mate = this.mesh.node(3).begin();
		find(mate.uri());
		join();
		this.mesh.advance(Duration.ofMinutes(5));
		find(this.seed.uri());
		mate.crash();
		this.mesh.until("the other member is suspected", Duration.ofSeconds(10),
				() -> this.node.sees(mate, MemberStatus.SUSPECT));
		Duration greeted = this.mesh.until("the new seed is contacted", Duration.ofSeconds(10),
				() -> greetings(this.seed) > 0);
		assertThat(greeted).isLessThan(Duration.ofMillis(1300));
	}

	@Test
	void seedThatIsNoLongerDiscoveredIsNoLongerContacted() {
		find(this.seed.uri());
		join();
		this.mesh.advance(Duration.ofMinutes(1));
		find();
		this.mesh.advance(Duration.ofSeconds(31));
		this.seed.forget();
		this.mesh.advance(Duration.ofMinutes(5));
		assertThat(greetings(this.seed)).isZero();
	}

	@Test
	void manyDiscoveredSeedsAreContactedInBatches() {
		List<FakePeer> many = IntStream.range(100, 200).mapToObj(this.mesh::peer).toList();
		find(many.stream().map(FakePeer::uri).toArray(MemberUri[]::new));
		join();
		this.mesh.advance(Duration.ofMillis(100));
		assertThat(many.stream().filter((peer) -> greetings(peer) > 0)).hasSize(Joining.MOST_GREETED);
		this.mesh.advance(Duration.ofMinutes(30));
		assertThat(many).allSatisfy((peer) -> assertThat(greetings(peer)).isPositive());
	}

	@Test
	void seedThatIsAnAliasOfAMemberIsNotContacted() {
		VirtualNode mate = this.mesh.node(3).begin();
		this.node.environment().setAt(this.seed.uri(), mate.uri());
		find(this.seed.uri(), mate.uri());
		join();
		this.mesh.advance(Duration.ofMinutes(1));
		this.seed.forget();
		this.mesh.advance(Duration.ofMinutes(5));
		assertThat(greetings(this.seed)).isZero();
	}

	@Test
	void thisNodeIsNotContactedIfItIsDiscovered() {
		find(this.node.uri());
		join();
		this.mesh.advance(Duration.ofMillis(900));
		int aProbeASyncAndTheirAnswers = 4;
		assertThat(this.mesh.datagrams()).isEqualTo(aProbeASyncAndTheirAnswers);
	}

	@Test
	void stoppedNodeIgnoresALateDiscoveryResult() {
		find(this.seed.uri());
		join();
		this.node.protocol().stop();
		this.mesh.advance(Duration.ofMinutes(5));
		assertThat(this.seed.received()).isEmpty();
	}

	private void find(MemberUri... seeds) {
		this.node.environment().setSeeds(List.of(seeds));
	}

	private void join(MemberUri... seeds) {
		this.node.begin();
		this.node.protocol().join(List.of(seeds), 0);
	}

	private FakePeer joinWithBroadcast(VirtualNode mate) {
		FakePeer network = this.mesh.peer(8);
		this.node.environment().addNetwork(network.uri());
		this.node.begin();
		this.node.protocol().join(List.of(mate.uri()), 3301);
		return network;
	}

	/** Returns the intervals between successive join PINGs that the peer receives. */
	private List<Duration> pauses(FakePeer peer, int count) {
		this.mesh.until("the peer is contacted", A_MOMENT, () -> greetings(peer) > 0);
		List<Duration> pauses = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			int before = greetings(peer);
			pauses.add(this.mesh.until("the peer is contacted again", Duration.ofMinutes(2),
					() -> greetings(peer) > before));
		}
		return pauses;
	}

	private static ThrowingConsumer<Long> aboutSeconds(long seconds) {
		return (millis) -> assertThat(millis).isBetween(seconds * 500, seconds * 1050);
	}

	private static int greetings(FakePeer peer) {
		return peer.received(Message.Ping.class).size();
	}

}

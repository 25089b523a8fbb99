package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.swim.gossip.TarantoolIntroducer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;
import static io.membership.MemberStatus.SUSPECT;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link TarantoolIntroducer} and {@link TarantoolMessageHandler}. */
class TarantoolIntroducerTests {

	private static final Duration MOMENT = Duration.ofMillis(10);

	private static final MembershipOptions OPTIONS = MembershipOptions.builder()
		.protocolPeriod(Duration.ofMinutes(1))
		.antiEntropyPeriod(Duration.ofMinutes(10))
		.suspectTimeout(Duration.ofMinutes(10))
		.build();

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(41);

	private final VirtualNode node = this.cluster.node(1, OPTIONS).begin();

	private final FakePeer reporter = this.cluster.peer(2).answering();

	private final FakePeer subject = this.cluster.peer(3);

	@BeforeEach
	void addReporter() {
		this.cluster.advance(MOMENT);
		adopt(this.reporter.alive(1));
	}

	// Introductions

	@Test
	void aNewNodeIsIntroducedWithoutItsState() {
		this.subject.gossip(uri(1), rumor(uri(3), ALIVE, 9, payload("k", "v")));
		this.cluster.advance(MOMENT);
		assertThat(pingsForSubject()).hasSize(1);
		assertThat(rumorsAboutSubject()).containsExactly(new Rumor(uri(3), ALIVE, 1, null, 1));
	}

	@Test
	void aNodeIsIntroducedAgainOnlyIfItsStateChangesOrItStartsPushPull() {
		adopt(this.subject.alive(9));
		this.subject.gossip(uri(1), this.subject.alive(9));
		this.cluster.advance(MOMENT);
		assertThat(pingsForSubject()).isEmpty();
		this.subject.gossip(uri(1), this.subject.alive(10));
		this.cluster.advance(MOMENT);
		assertThat(pingsForSubject()).hasSize(1);
		this.subject.send(uri(1), new Message.SyncRequest(uri(3), List.of(), List.of()));
		this.cluster.advance(MOMENT);
		assertThat(pingsForSubject()).hasSize(2);
	}

	@Test
	void aJavaMemberNeedsNoIntroduction() {
		this.subject.gossip(uri(1), SwimTestData.aliveJavaMember(3));
		this.cluster.advance(MOMENT);
		assertThat(pingsForSubject()).isEmpty();
	}

	@Test
	void aReporterWithAnOlderStateIsIntroducedToTheSubject() {
		adopt(rumor(uri(3), ALIVE, 9, payload("k", "v")));
		report(this.subject.alive(2));
		assertThat(pingsForSubject()).hasSize(1);
		assertThat(rumorsAboutSubject()).isEmpty();
	}

	@Test
	void aRestartedSubjectIsAskedToRefuteTheStateOfItsFormerProcess() {
		adopt(this.subject.rumor(LEFT, 9));
		this.subject.answering();
		report(this.subject.alive(2));
		assertThat(this.subject.last(Message.Ping.class).rumors()).contains(rumor(uri(3), SUSPECT, 9));
		assertThat(rumorsAboutSubject()).allMatch((rumor) -> rumor.isAlive() && rumor.incarnation() == 1);
	}

	@Test
	void aNodeThatRestartsIntoItsFormerIncarnationHasItsNewPayload() {
		adopt(rumor(uri(3), ALIVE, 6, payload("k", "old")));
		this.subject.ping(uri(1), rumor(uri(3), ALIVE, 6, payload("k", "new")));
		this.cluster.advance(MOMENT);
		assertThat(this.node.member(uri(3)).payload()).isEqualTo(Map.of("k", "new"));
		assertThat(this.node.member(uri(3)).incarnation()).isEqualTo(7);
	}

	@Test
	void nothingIsCheckedIfBothSidesAgreeThatTheSubjectIsNotAlive() {
		adopt(this.subject.rumor(LEFT, 9));
		report(this.subject.rumor(DEAD, 1));
		assertThat(pingsForSubject()).isEmpty();
	}

	@Test
	void theNumberOfIntroductionsIsLimited() {
		report(IntStream.range(10, 60)
			.mapToObj((number) -> adopt(rumor(uri(number), DEAD, 1)).as(ALIVE))
			.toArray(Rumor[]::new));
		assertThat(this.reporter.received(Message.Ping.class))
			.filteredOn((ping) -> !uri(2).equals(ping.data().target()))
			.hasSize(TarantoolIntroducer.MAX_INTRODUCTIONS);
	}

	// Suspicions

	@ParameterizedTest
	@EnumSource(names = { "SUSPECT", "DEAD", "LEFT", "NON_DECRYPTABLE" })
	void anUnreachableSubjectIsSuspectedInTheIncarnationThatTheReporterKnows(MemberStatus status) {
		adopt(rumor(uri(3), status, 9, payload("k", "v")));
		report(this.subject.alive(2));
		assertThat(rumorsAboutSubject()).extracting((rumor) -> rumor.withTimeToLive(0))
			.containsExactly(rumor(uri(3), SUSPECT, 2));
	}

	@Test
	void aSubjectThatTheReporterReachesIsNotSuspected() {
		startCheck();
		this.reporter.ack(uri(1), pingsForSubject().get(0).data());
		finishCheck();
		assertThat(rumorsAboutSubject()).isEmpty();
	}

	@Test
	void aSubjectThatRefutesThroughOthersIsNotSuspected() {
		startCheck();
		adopt(this.subject.alive(10));
		finishCheck();
		assertThat(rumorsAboutSubject()).isEmpty();
	}

	@Test
	void aPartitionThatEndsDuringTheCheckProvesNothing() {
		this.reporter.stopAnswering();
		startCheck();
		this.reporter.answering();
		finishCheck();
		assertThat(rumorsAboutSubject()).isEmpty();
	}

	@Test
	void aPartitionThatBeginsDuringTheCheckProvesNothing() {
		startCheck();
		this.reporter.stopAnswering();
		finishCheck();
		assertThat(rumorsAboutSubject()).isEmpty();
	}

	@Test
	void aCheckExpiresWhileThisNodeIsPaused() {
		startCheck();
		this.cluster.time().freeze(OPTIONS.protocolPeriod().multipliedBy(TarantoolIntroducer.CHECK_PERIODS));
		finishCheck();
		finishCheck();
		assertThat(rumorsAboutSubject()).isEmpty();
	}

	@Test
	void aReportThatWaitedDuringAPauseStartsNoCheck() {
		adopt(this.subject.rumor(DEAD, 9));
		this.reporter.gossip(uri(1), this.subject.alive(2));
		this.cluster.time().freeze(OPTIONS.protocolPeriod().multipliedBy(2));
		finishCheck();
		finishCheck();
		assertThat(rumorsAboutSubject()).isEmpty();
	}

	@Test
	void aThirdNodeRelaysIfTheReporterCannotReachTheSubject() {
		FakePeer third = this.cluster.peer(4);
		adopt(third.alive(1));
		adopt(this.subject.answering().alive(9));
		report(this.subject.rumor(SUSPECT, 8));
		assertThat(third.received(Message.Ping.class)).extracting((ping) -> ping.data().target())
			.contains(uri(2), uri(3));
	}

	@Test
	void aFailedCheckIsRepeatedOnlyAfterItHasExpired() {
		this.reporter.stopAnswering();
		startCheck();
		this.reporter.answering();
		report(this.subject.alive(2));
		assertThat(rumorsAboutSubject()).isEmpty();
		this.cluster.advance(OPTIONS.protocolPeriod().multipliedBy(TarantoolIntroducer.CHECK_PERIODS));
		report(this.subject.alive(2));
		assertThat(rumorsAboutSubject()).extracting(Rumor::status).containsExactly(SUSPECT);
	}

	private void startCheck() {
		adopt(this.subject.rumor(DEAD, 9));
		this.reporter.gossip(uri(1), this.subject.alive(2));
		this.cluster.advance(MOMENT);
	}

	private void report(Rumor... rumors) {
		this.reporter.gossip(uri(1), rumors);
		finishCheck();
	}

	private void finishCheck() {
		this.cluster.advance(OPTIONS.ackTimeout().plus(MOMENT.multipliedBy(2)));
	}

	private Rumor adopt(Rumor rumor) {
		this.node.parts().table().apply(rumor, SwimTestData.EVIDENCE);
		return rumor;
	}

	private List<Message.Ping> pingsForSubject() {
		return this.reporter.received(Message.Ping.class)
			.stream()
			.filter((ping) -> uri(3).equals(ping.data().target()))
			.toList();
	}

	private List<Rumor> rumorsAboutSubject() {
		return this.reporter.received()
			.stream()
			.flatMap((message) -> Stream.concat(message.rumors().stream(), message.entries().stream()))
			.filter((rumor) -> rumor.uri().equals(uri(3)))
			.toList();
	}

}

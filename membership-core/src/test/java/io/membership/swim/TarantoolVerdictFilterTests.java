package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.CapabilityAnnouncement;
import io.membership.message.Message;
import io.membership.message.Message.Capability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.message.RumorExtensionFields;
import io.membership.swim.gossip.TarantoolDeathRumorFilter;
import io.membership.swim.gossip.TarantoolSuspicionVerifier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;
import static io.membership.MemberStatus.SUSPECT;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link TarantoolDeathRumorFilter} and {@link TarantoolSuspicionVerifier}. The
 * protocol period is a minute, so a peer receives only what a test sends and what follows
 * from that.
 */
class TarantoolVerdictFilterTests {

	private static final Duration MOMENT = Duration.ofMillis(10);

	private static final Duration CHECK_DURATION = MembershipOptions.DEFAULTS.ackTimeout().plus(MOMENT.multipliedBy(2));

	/**
	 * With these options, the node reports dead members to Tarantool nodes as only
	 * suspect, and also verifies suspicions.
	 */
	private static final MembershipOptions IDENTIFYING = with(MembershipExtension.IDENTITY);

	/**
	 * With these options, the node reports dead members to Tarantool nodes as only
	 * suspect, but does not verify suspicions.
	 */
	private static final MembershipOptions ANONYMOUS = with(MembershipExtension.FORGETTING);

	private static final RumorExtensionFields JAVA = RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(), 7);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(40);

	private final VirtualNode node = this.cluster.node(1, IDENTIFYING).begin();

	private final ProtocolWiring parts = this.node.parts();

	private final FakePeer recipient = this.cluster.peer(2).answering();

	private final FakePeer subject = this.cluster.peer(3);

	// Reporting dead members as suspect

	@ParameterizedTest
	@EnumSource(MembershipExtension.class)
	void everyExtensionDowngradesAVerdict(MembershipExtension extension) {
		begin(with(extension));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@ParameterizedTest
	@EnumSource
	void onlyDeadAndNonDecryptableAreDowngraded(MemberStatus status) {
		begin(ANONYMOUS);
		assertThat(reported(status)).containsOnly((status == ALIVE || status == LEFT) ? status : SUSPECT);
	}

	@ParameterizedTest
	@EnumSource
	void nothingChangesWithExtensionsOff(MemberStatus status) {
		begin(MembershipOptions.REFERENCE);
		assertThat(reported(status)).containsOnly(status);
	}

	@Test
	void aDowngradedRumorKeepsEverythingButItsStatus() {
		begin(ANONYMOUS);
		send(new Rumor(uri(3), DEAD, 5, SwimTestData.payload("k", "v"), 3));
		assertThat(this.recipient.last(Message.Leave.class).rumors())
			.containsExactly(new Rumor(uri(3), SUSPECT, 5, SwimTestData.payload("k", "v"), 3));
	}

	@Test
	void pushPullEntriesAreDowngraded() {
		begin(ANONYMOUS);
		List<Rumor> verdict = List.of(rumor(uri(3), DEAD, 1));
		this.parts.limiter().send(uri(2), new Message.SyncRequest(uri(1), verdict, List.of()));
		this.parts.limiter().send(uri(2), new Message.SyncAck(uri(1), verdict, List.of()));
		this.parts.limiter().send(uri(2), new Message.SyncRange(uri(1), 0, 1, false, verdict, List.of()));
		this.cluster.advance(MOMENT);
		assertThat(received()).containsExactly(SUSPECT, SUSPECT, SUSPECT);
	}

	@Test
	void aRefusalProbeIsDowngraded() {
		begin(ANONYMOUS);
		this.parts.limiter().probeRefusal(uri(2), ping(uri(2), rumor(uri(3), DEAD, 1)), () -> {
		});
		this.cluster.advance(MOMENT);
		assertThat(received()).containsExactly(SUSPECT);
	}

	@Test
	void messagesToAnAddressThatIsNotValidatedAreDowngraded() {
		begin(ANONYMOUS);
		FakePeer unvalidated = this.cluster.peer(4).answering();
		adopt(rumor(uri(4), ALIVE, 1));
		Rumor small = rumor(uri(3), DEAD, 1);
		Rumor held = small.withPayload(SwimTestData.payloadOfSize(1000));
		this.parts.limiter().send(uri(4), new Message.Leave(uri(1), List.of(small)));
		this.parts.limiter().send(uri(4), new Message.SyncAck(uri(1), List.of(held), List.of()));
		this.cluster.advance(MOMENT);
		assertThat(statuses(unvalidated, uri(3))).containsExactly(SUSPECT, SUSPECT);
	}

	@Test
	void aMessageThatNeedsNoChangeIsNotCopied() {
		begin(IDENTIFYING);
		TarantoolDeathRumorFilter filter = new TarantoolDeathRumorFilter(this.parts.table(), this.parts.capabilities(),
				new TarantoolSuspicionVerifier(() -> IDENTIFYING, this.parts.clock(),
						(member, onAnswered) -> this.node.protocol().call(member, member, onAnswered)),
				this.parts.limiter()::send);
		Message message = new Message.SyncAck(uri(1), List.of(rumor(uri(3), ALIVE, 1)),
				List.of(rumor(uri(4), LEFT, 1)));
		assertThat(filter.apply(uri(2), message)).isSameAs(message);
	}

	// Deaths that were declared long ago

	@Test
	void aVerdictIsWithheldOnceTheRecipientMayHaveForgottenTheSubject() {
		MembershipOptions options = with(MembershipExtension.LOCAL_HEALTH).toBuilder()
			.forgetAfter(Duration.ofMinutes(10))
			.build();
		begin(options);
		adopt(rumor(uri(3), DEAD, 1));
		this.cluster.advance(options.forgetAfter().minusSeconds(1));
		this.recipient.clearReceived();
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
		this.cluster.advance(Duration.ofSeconds(1));
		this.recipient.clearReceived();
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void aVerdictAboutAMemberThatWasNeverSeenAliveIsWithheld() {
		begin(ANONYMOUS);
		this.parts.table().apply(rumor(uri(3), DEAD, 1), SwimTestData.EVIDENCE);
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void theSubjectOfAnOldVerdictIsStillAskedToRefuteIt() {
		begin(ANONYMOUS);
		this.parts.table().apply(rumor(uri(3), DEAD, 1), SwimTestData.EVIDENCE);
		this.parts.limiter().send(uri(3), ping(uri(3), rumor(uri(3), DEAD, 1)));
		this.cluster.advance(MOMENT);
		assertThat(statuses(this.subject, uri(3))).containsExactly(SUSPECT);
	}

	// Identifying Java members

	@Test
	void aJavaSubjectIsReportedDead() {
		begin(IDENTIFYING);
		adopt(rumor(uri(3), ALIVE, 1).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aJavaRecipientReceivesVerdicts() {
		begin(IDENTIFYING);
		adopt(rumor(uri(2), ALIVE, 2).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aJavaRecipientThatIsNotAliveReceivesNoVerdicts() {
		begin(ANONYMOUS);
		adopt(rumor(uri(2), DEAD, 2).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aSubjectWhoseUriATarantoolNodeTookOverIsNotReportedDead() {
		begin(IDENTIFYING);
		adopt(rumor(uri(3), ALIVE, 0).with(JAVA));
		this.subject.introduceTo(this.node);
		adopt(rumor(uri(3), ALIVE, 1));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aRecipientWhoseUriATarantoolNodeTookOverReceivesNoVerdicts() {
		begin(IDENTIFYING);
		adopt(rumor(uri(2), ALIVE, 2).with(JAVA));
		this.recipient.introduceTo(this.node);
		adopt(rumor(uri(2), ALIVE, 3));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void relayedAbilitiesWithoutABootIdProveNothing() {
		begin(IDENTIFYING);
		adopt(rumor(uri(3), ALIVE, 1)
			.with(RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(), RumorExtensionFields.UNKNOWN)));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aDirectExchangeIdentifiesAJavaMemberWithoutABootId() {
		begin(IDENTIFYING);
		adopt(rumor(uri(3), ALIVE, 1));
		this.subject.introduceTo(this.node);
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aDirectExchangeThatConfirmsAnAnnouncementIdentifiesAJavaMemberToo() {
		begin(IDENTIFYING);
		int abilities = Capability.GOSSIP.bit();
		adopt(rumor(uri(3), ALIVE, 1).with(RumorExtensionFields.ofSelf(abilities, RumorExtensionFields.UNKNOWN)));
		this.parts.capabilities()
			.recordSourceAnnouncement(ProbeData.of(uri(3), uri(1), 1)
				.with(ProbeData.SOURCE_ANNOUNCEMENT, new CapabilityAnnouncement(abilities, null, 0).toValue()));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aTombstoneRemembersAJavaMember() {
		begin(ANONYMOUS);
		this.parts.table().departed().addTombstone(rumor(uri(3), DEAD, 1), true);
		this.parts.table().departed().rejectIfTombstoned(rumor(uri(3), ALIVE, 1));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aForgottenTarantoolMemberIsNotReportedDead() {
		begin(ANONYMOUS.toBuilder().forgetAfter(ANONYMOUS.suspectTimeout()).build());
		adopt(rumor(uri(3), DEAD, 1));
		this.cluster.until("the subject is forgotten", Duration.ofHours(1), () -> this.node.member(uri(3)) == null);
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	// Verifying suspicions

	@ParameterizedTest
	@EnumSource(names = { "SUSPECT", "DEAD", "NON_DECRYPTABLE" })
	void aSuspicionIsWithheldUntilItIsVerifiedAndThenSentOnce(MemberStatus status) {
		begin(IDENTIFYING);
		send(adopt(rumor(uri(3), status, 1)));
		assertThat(this.recipient.received(Message.Leave.class)).isEmpty();
		this.cluster.advance(CHECK_DURATION);
		assertThat(received()).containsExactly(SUSPECT);
	}

	@Test
	void aVerifiedSuspicionPassesImmediately() {
		begin(IDENTIFYING);
		reported(DEAD);
		this.recipient.clearReceived();
		send(rumor(uri(3), DEAD, 1));
		assertThat(received()).containsExactly(SUSPECT);
	}

	@Test
	void aVerificationDoesNotCoverTheNextIncarnation() {
		begin(IDENTIFYING);
		reported(DEAD);
		this.recipient.clearReceived();
		send(adopt(rumor(uri(3), DEAD, 2)));
		assertThat(received()).isEmpty();
	}

	@Test
	void aSubjectThatRefutesThroughOthersDuringTheCheckIsNotReported() {
		begin(IDENTIFYING);
		send(adopt(rumor(uri(3), DEAD, 1)));
		adopt(rumor(uri(3), ALIVE, 2));
		this.cluster.advance(CHECK_DURATION);
		assertThat(received()).isEmpty();
	}

	@Test
	void aSubjectThatAnswersIsAskedToRefuteAndIsNotReported() {
		begin(IDENTIFYING);
		this.subject.answering();
		assertThat(reported(DEAD)).isEmpty();
		assertThat(statuses(this.subject, uri(3))).containsExactly(SUSPECT);
	}

	@Test
	void aPartitionThatEndsDuringTheCheckVerifiesNothing() {
		begin(IDENTIFYING);
		this.recipient.stopAnswering();
		send(adopt(rumor(uri(3), DEAD, 1)));
		this.recipient.answering();
		this.cluster.advance(CHECK_DURATION);
		assertThat(received()).isEmpty();
	}

	@Test
	void aPartitionThatBeginsDuringTheCheckVerifiesNothing() {
		begin(IDENTIFYING);
		send(adopt(rumor(uri(3), DEAD, 1)));
		this.recipient.stopAnswering();
		this.cluster.advance(CHECK_DURATION);
		assertThat(received()).isEmpty();
	}

	@Test
	void aFailedCheckIsRepeatedLater() {
		begin(IDENTIFYING);
		this.recipient.stopAnswering();
		reported(DEAD);
		this.recipient.answering();
		assertThat(reported(DEAD)).isEmpty();
		this.cluster.advance(IDENTIFYING.protocolPeriod().multipliedBy(TarantoolSuspicionVerifier.CHECK_PERIODS));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aRecipientThatIsNotAliveStartsNoCheck() {
		begin(IDENTIFYING);
		adopt(rumor(uri(2), DEAD, 1));
		reported(DEAD);
		assertThat(this.recipient.received()).isEmpty();
	}

	@Test
	void theNumberOfChecksIsLimited() {
		begin(IDENTIFYING);
		send(IntStream.range(10, 60).mapToObj((number) -> adopt(rumor(uri(number), DEAD, 1))).toArray(Rumor[]::new));
		assertThat(this.recipient.received(Message.Ping.class)).hasSize(TarantoolSuspicionVerifier.MAX_CHECKS);
	}

	@Test
	void aRumorAboutTheRecipientIsNotWithheld() {
		begin(IDENTIFYING);
		send(rumor(uri(2), DEAD, 1));
		assertThat(statuses(this.recipient, uri(2))).containsExactly(SUSPECT);
	}

	@Test
	void aPushPullEntryAboutTheRecipientIsWithheld() {
		begin(IDENTIFYING);
		this.parts.limiter()
			.send(uri(2), new Message.SyncAck(uri(1), List.of(adopt(rumor(uri(2), DEAD, 1))), List.of()));
		this.cluster.advance(MOMENT);
		assertThat(this.recipient.last(Message.SyncAck.class).entries()).isEmpty();
	}

	@Test
	void theOtherRumorsOfAMessageStayInOrder() {
		begin(IDENTIFYING);
		send(SwimTestData.alive(4), rumor(uri(3), DEAD, 1), SwimTestData.alive(5));
		assertThat(this.recipient.last(Message.Leave.class).rumors()).containsExactly(SwimTestData.alive(4),
				SwimTestData.alive(5));
	}

	private void begin(MembershipOptions options) {
		this.node.protocol().setOptions(options);
		this.cluster.advance(MOMENT);
		adopt(rumor(uri(2), ALIVE, 1));
		this.parts.limiter().markValidated(uri(2));
	}

	/**
	 * Adopts a rumor. An unknown member that the rumor reports as departed is first added
	 * as alive.
	 */
	private Rumor adopt(Rumor rumor) {
		if (rumor.isGone() && this.parts.table().stateToReportTo(rumor.uri()) == null) {
			this.parts.table().apply(rumor.as(ALIVE), SwimTestData.EVIDENCE);
		}
		this.parts.table().apply(rumor, SwimTestData.EVIDENCE);
		return rumor;
	}

	/** Sends a rumor about the subject, and returns what the recipient has received. */
	private List<MemberStatus> reported(MemberStatus status) {
		send(adopt(rumor(uri(3), status, 1)));
		this.cluster.advance(CHECK_DURATION);
		return received();
	}

	private void send(Rumor... rumors) {
		this.parts.limiter().send(uri(2), new Message.Leave(uri(1), List.of(rumors)));
		this.cluster.advance(MOMENT);
	}

	private List<MemberStatus> received() {
		return statuses(this.recipient, uri(3));
	}

	private Message ping(MemberUri to, Rumor rumor) {
		return new Message.Ping(uri(1), ProbeData.of(uri(1), to, this.cluster.time().micros()), List.of(rumor));
	}

	private static List<MemberStatus> statuses(FakePeer peer, MemberUri subject) {
		return peer.received()
			.stream()
			.flatMap((message) -> Stream.concat(message.rumors().stream(), message.entries().stream()))
			.filter((rumor) -> rumor.uri().equals(subject))
			.map(Rumor::status)
			.toList();
	}

	private static MembershipOptions with(MembershipExtension extension) {
		return MembershipOptions.REFERENCE.toBuilder()
			.extensions(Set.of(extension))
			.protocolPeriod(Duration.ofMinutes(1))
			.antiEntropyPeriod(Duration.ofMinutes(10))
			.suspectTimeout(Duration.ofMinutes(10))
			.build();
	}

}

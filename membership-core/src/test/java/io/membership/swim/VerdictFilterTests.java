package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Introduction;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;
import static io.membership.MemberStatus.SUSPECT;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link VerdictFilter} and {@link SuspicionVerifier}. The protocol period is a
 * minute, so a peer receives only what a test sends and what follows from that.
 */
class VerdictFilterTests {

	private static final Duration A_MOMENT = Duration.ofMillis(10);

	private static final Duration A_CHECK = MembershipOptions.DEFAULTS.ackTimeout().plus(A_MOMENT.multipliedBy(2));

	/** With these options the node downgrades verdicts and verifies suspicions. */
	private static final MembershipOptions IDENTIFYING = with(MembershipExtension.IDENTITY);

	/** With these options the node only downgrades verdicts. */
	private static final MembershipOptions ANONYMOUS = with(MembershipExtension.FORGETTING);

	private static final Supplement JAVA = Supplement.ofSelf(Ability.GOSSIP.bit(), 7);

	private final VirtualMesh mesh = new VirtualMesh(40);

	private final VirtualNode node = this.mesh.node(1, IDENTIFYING).begin();

	private final Parts parts = this.node.parts();

	private final FakePeer recipient = this.mesh.peer(2).answering();

	private final FakePeer subject = this.mesh.peer(3);

	// Downgrading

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
		send(new Rumor(uri(3), DEAD, 5, Samples.payload("k", "v"), 3));
		assertThat(this.recipient.last(Message.Leave.class).rumors())
			.containsExactly(new Rumor(uri(3), SUSPECT, 5, Samples.payload("k", "v"), 3));
	}

	@Test
	void pushPullEntriesAreDowngraded() {
		begin(ANONYMOUS);
		List<Rumor> verdict = List.of(rumor(uri(3), DEAD, 1));
		this.parts.addresses().send(uri(2), new Message.SyncRequest(uri(1), verdict, List.of()));
		this.parts.addresses().send(uri(2), new Message.SyncAck(uri(1), verdict, List.of()));
		this.parts.addresses().send(uri(2), new Message.SyncRange(uri(1), 0, 1, false, verdict, List.of()));
		this.mesh.advance(A_MOMENT);
		assertThat(received()).containsExactly(SUSPECT, SUSPECT, SUSPECT);
	}

	@Test
	void aRefusalProbeIsDowngraded() {
		begin(ANONYMOUS);
		this.parts.addresses().probeRefusal(uri(2), ping(uri(2), rumor(uri(3), DEAD, 1)), () -> {
		});
		this.mesh.advance(A_MOMENT);
		assertThat(received()).containsExactly(SUSPECT);
	}

	@Test
	void messagesToAnAddressThatIsNotValidatedAreDowngraded() {
		begin(ANONYMOUS);
		FakePeer unvalidated = this.mesh.peer(4).answering();
		know(rumor(uri(4), ALIVE, 1));
		Rumor small = rumor(uri(3), DEAD, 1);
		Rumor held = small.withPayload(Samples.payloadOfSize(1000));
		this.parts.addresses().send(uri(4), new Message.Leave(uri(1), List.of(small)));
		this.parts.addresses().send(uri(4), new Message.SyncAck(uri(1), List.of(held), List.of()));
		this.mesh.advance(A_MOMENT);
		assertThat(statuses(unvalidated, uri(3))).containsExactly(SUSPECT, SUSPECT);
	}

	@Test
	void aMessageThatNeedsNoChangeIsNotCopied() {
		begin(IDENTIFYING);
		VerdictFilter filter = new VerdictFilter(this.parts.table(), this.parts.abilities(),
				new SuspicionVerifier(() -> IDENTIFYING, this.parts.clock(),
						(member, onAnswered) -> this.node.protocol().call(member, member, onAnswered)),
				this.parts.addresses()::send);
		Message message = new Message.SyncAck(uri(1), List.of(rumor(uri(3), ALIVE, 1)),
				List.of(rumor(uri(4), LEFT, 1)));
		assertThat(filter.apply(uri(2), message)).isSameAs(message);
	}

	// Old verdicts

	@Test
	void aVerdictIsWithheldOnceTheRecipientMayHaveForgottenTheSubject() {
		MembershipOptions options = with(MembershipExtension.LOCAL_HEALTH).toBuilder()
			.forgetAfter(Duration.ofMinutes(10))
			.build();
		begin(options);
		know(rumor(uri(3), DEAD, 1));
		this.mesh.advance(options.forgetAfter().minusSeconds(1));
		this.recipient.forget();
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
		this.mesh.advance(Duration.ofSeconds(1));
		this.recipient.forget();
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void aVerdictAboutAMemberThatWasNeverSeenAliveIsWithheld() {
		begin(ANONYMOUS);
		this.parts.table().adopt(rumor(uri(3), DEAD, 1), Samples.EVIDENCE);
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void theSubjectOfAnOldVerdictIsStillAskedToRefuteIt() {
		begin(ANONYMOUS);
		this.parts.table().adopt(rumor(uri(3), DEAD, 1), Samples.EVIDENCE);
		this.parts.addresses().send(uri(3), ping(uri(3), rumor(uri(3), DEAD, 1)));
		this.mesh.advance(A_MOMENT);
		assertThat(statuses(this.subject, uri(3))).containsExactly(SUSPECT);
	}

	// Identifying Java members

	@Test
	void aJavaSubjectIsReportedDead() {
		begin(IDENTIFYING);
		know(rumor(uri(3), ALIVE, 1).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aJavaRecipientReceivesVerdicts() {
		begin(IDENTIFYING);
		know(rumor(uri(2), ALIVE, 2).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aJavaRecipientThatIsNotAliveReceivesNoVerdicts() {
		begin(ANONYMOUS);
		know(rumor(uri(2), DEAD, 2).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aSubjectWhoseUriATarantoolNodeTookOverIsNotReportedDead() {
		begin(IDENTIFYING);
		know(rumor(uri(3), ALIVE, 0).with(JAVA));
		this.subject.introduceTo(this.node);
		know(rumor(uri(3), ALIVE, 1));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aRecipientWhoseUriATarantoolNodeTookOverReceivesNoVerdicts() {
		begin(IDENTIFYING);
		know(rumor(uri(2), ALIVE, 2).with(JAVA));
		this.recipient.introduceTo(this.node);
		know(rumor(uri(2), ALIVE, 3));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void relayedAbilitiesWithoutABootIdProveNothing() {
		begin(IDENTIFYING);
		know(rumor(uri(3), ALIVE, 1).with(Supplement.ofSelf(Ability.GOSSIP.bit(), Supplement.UNKNOWN)));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aDirectExchangeIdentifiesAJavaMemberWithoutABootId() {
		begin(IDENTIFYING);
		know(rumor(uri(3), ALIVE, 1));
		this.subject.introduceTo(this.node);
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aDirectExchangeThatConfirmsAnAnnouncementIdentifiesAJavaMemberToo() {
		begin(IDENTIFYING);
		int abilities = Ability.GOSSIP.bit();
		know(rumor(uri(3), ALIVE, 1).with(Supplement.ofSelf(abilities, Supplement.UNKNOWN)));
		this.parts.abilities()
			.learnOfSource(ProbeData.of(uri(3), uri(1), 1)
				.with(ProbeData.SOURCE_INTRODUCTION, new Introduction(abilities, null, 0).toValue()));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aTombstoneRemembersAJavaMember() {
		begin(ANONYMOUS);
		this.parts.table().gone().bury(rumor(uri(3), DEAD, 1), true);
		this.parts.table().gone().refuses(rumor(uri(3), ALIVE, 1));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aForgottenTarantoolMemberIsNotReportedDead() {
		begin(ANONYMOUS.toBuilder().forgetAfter(ANONYMOUS.suspectTimeout()).build());
		know(rumor(uri(3), DEAD, 1));
		this.mesh.until("the subject is forgotten", Duration.ofHours(1), () -> this.node.member(uri(3)) == null);
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	// Verifying

	@ParameterizedTest
	@EnumSource(names = { "SUSPECT", "DEAD", "NON_DECRYPTABLE" })
	void aSuspicionIsWithheldUntilItIsVerifiedAndThenSentOnce(MemberStatus status) {
		begin(IDENTIFYING);
		send(know(rumor(uri(3), status, 1)));
		assertThat(this.recipient.received(Message.Leave.class)).isEmpty();
		this.mesh.advance(A_CHECK);
		assertThat(received()).containsExactly(SUSPECT);
	}

	@Test
	void aVerifiedSuspicionPassesImmediately() {
		begin(IDENTIFYING);
		reported(DEAD);
		this.recipient.forget();
		send(rumor(uri(3), DEAD, 1));
		assertThat(received()).containsExactly(SUSPECT);
	}

	@Test
	void aVerificationDoesNotCoverTheNextIncarnation() {
		begin(IDENTIFYING);
		reported(DEAD);
		this.recipient.forget();
		send(know(rumor(uri(3), DEAD, 2)));
		assertThat(received()).isEmpty();
	}

	@Test
	void aSubjectThatRefutesThroughOthersDuringTheCheckIsNotReported() {
		begin(IDENTIFYING);
		send(know(rumor(uri(3), DEAD, 1)));
		know(rumor(uri(3), ALIVE, 2));
		this.mesh.advance(A_CHECK);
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
		this.recipient.silent();
		send(know(rumor(uri(3), DEAD, 1)));
		this.recipient.answering();
		this.mesh.advance(A_CHECK);
		assertThat(received()).isEmpty();
	}

	@Test
	void aPartitionThatBeginsDuringTheCheckVerifiesNothing() {
		begin(IDENTIFYING);
		send(know(rumor(uri(3), DEAD, 1)));
		this.recipient.silent();
		this.mesh.advance(A_CHECK);
		assertThat(received()).isEmpty();
	}

	@Test
	void aFailedCheckIsRepeatedLater() {
		begin(IDENTIFYING);
		this.recipient.silent();
		reported(DEAD);
		this.recipient.answering();
		assertThat(reported(DEAD)).isEmpty();
		this.mesh.advance(IDENTIFYING.protocolPeriod().multipliedBy(SuspicionVerifier.CHECK_PERIODS));
		assertThat(reported(DEAD)).containsOnly(SUSPECT);
	}

	@Test
	void aRecipientThatIsNotAliveStartsNoCheck() {
		begin(IDENTIFYING);
		know(rumor(uri(2), DEAD, 1));
		reported(DEAD);
		assertThat(this.recipient.received()).isEmpty();
	}

	@Test
	void theNumberOfChecksIsLimited() {
		begin(IDENTIFYING);
		send(IntStream.range(10, 60).mapToObj((number) -> know(rumor(uri(number), DEAD, 1))).toArray(Rumor[]::new));
		assertThat(this.recipient.received(Message.Ping.class)).hasSize(SuspicionVerifier.MAX_CHECKS);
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
		this.parts.addresses()
			.send(uri(2), new Message.SyncAck(uri(1), List.of(know(rumor(uri(2), DEAD, 1))), List.of()));
		this.mesh.advance(A_MOMENT);
		assertThat(this.recipient.last(Message.SyncAck.class).entries()).isEmpty();
	}

	@Test
	void theOtherRumorsOfAMessageStayInOrder() {
		begin(IDENTIFYING);
		send(Samples.alive(4), rumor(uri(3), DEAD, 1), Samples.alive(5));
		assertThat(this.recipient.last(Message.Leave.class).rumors()).containsExactly(Samples.alive(4),
				Samples.alive(5));
	}

	private void begin(MembershipOptions options) {
		this.node.protocol().setOptions(options);
		this.mesh.advance(A_MOMENT);
		know(rumor(uri(2), ALIVE, 1));
		this.parts.addresses().trust(uri(2));
	}

	/**
	 * Adopts a rumor. An unknown member that the rumor reports as departed is first added
	 * as alive.
	 */
	private Rumor know(Rumor rumor) {
		if (rumor.isGone() && this.parts.table().opinionOf(rumor.uri()) == null) {
			this.parts.table().adopt(rumor.as(ALIVE), Samples.EVIDENCE);
		}
		this.parts.table().adopt(rumor, Samples.EVIDENCE);
		return rumor;
	}

	/** Sends a rumor about the subject, and returns what the recipient has received. */
	private List<MemberStatus> reported(MemberStatus status) {
		send(know(rumor(uri(3), status, 1)));
		this.mesh.advance(A_CHECK);
		return received();
	}

	private void send(Rumor... rumors) {
		this.parts.addresses().send(uri(2), new Message.Leave(uri(1), List.of(rumors)));
		this.mesh.advance(A_MOMENT);
	}

	private List<MemberStatus> received() {
		return statuses(this.recipient, uri(3));
	}

	private Message ping(MemberUri to, Rumor rumor) {
		return new Message.Ping(uri(1), ProbeData.of(uri(1), to, this.mesh.time().micros()), List.of(rumor));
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

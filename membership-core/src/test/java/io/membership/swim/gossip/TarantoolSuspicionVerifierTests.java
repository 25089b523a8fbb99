package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.swim.FailureDetectorFixture;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link TarantoolSuspicionVerifier}. */
class TarantoolSuspicionVerifierTests {

	private static final MembershipOptions OPTIONS = MembershipOptions.DEFAULTS;

	private static final Duration NANOSECOND = Duration.ofNanos(1);

	private static final MemberUri RECIPIENT = uri(2);

	private static final MemberUri SUBJECT = uri(3);

	private static final Rumor SUSPICION = rumor(SUBJECT, MemberStatus.SUSPECT, 1000);

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	private final List<MemberUri> pinged = new ArrayList<>();

	/** For each member, the callback to run when the member answers its latest ping. */
	private final Map<MemberUri, Runnable> answers = new HashMap<>();

	private final TarantoolSuspicionVerifier verifier = new TarantoolSuspicionVerifier(() -> OPTIONS,
			this.fixture.context.clock(), (member, onAnswered) -> {
				this.pinged.add(member);
				this.answers.put(member, onAnswered);
			});

	private int reports;

	@Test
	void aSubjectIsUnreachableIfOnlyTheRecipientAnswersBeforeAndAfterIt() {
		runUntilLastPing();
		assertNotVerified();
		answer(RECIPIENT);
		assertThat(this.pinged).containsExactly(RECIPIENT, SUBJECT, RECIPIENT);
		assertThat(this.verifier.isVerified(SUSPICION)).isTrue();
		assertThat(this.reports).isOne();
	}

	@Test
	void nothingIsSentDuringTheCallThatBeginsACheck() {
		verify(SUSPICION);
		assertThat(this.pinged).isEmpty();
	}

	@Test
	void theSubjectIsNotPingedUnlessTheRecipientAnswers() {
		verify(SUSPICION);
		this.fixture.advance(OPTIONS.protocolPeriod());
		assertThat(this.pinged).containsExactly(RECIPIENT);
		assertNotVerified();
	}

	@Test
	void theSubjectHasOneAckTimeoutToAnswer() {
		runUntilSubjectIsPinged();
		this.fixture.advance(OPTIONS.ackTimeout().minus(NANOSECOND));
		assertThat(this.pinged).containsExactly(RECIPIENT, SUBJECT);
		this.fixture.advance(NANOSECOND);
		assertThat(this.pinged).containsExactly(RECIPIENT, SUBJECT, RECIPIENT);
	}

	@Test
	void anAnswerOfTheSubjectEndsTheCheck() {
		runUntilSubjectIsPinged();
		answer(SUBJECT);
		this.fixture.advance(OPTIONS.ackTimeout());
		assertThat(this.pinged).containsExactly(RECIPIENT, SUBJECT);
		assertNotVerified();
	}

	@Test
	void aLateAnswerOfTheSubjectCountsUntilTheRecipientAnswersAgain() {
		runUntilLastPing();
		answer(SUBJECT);
		answer(RECIPIENT);
		assertNotVerified();
	}

	@Test
	void aResultCoversOnlyItsSubjectAndIncarnation() {
		runUntilLastPing();
		answer(RECIPIENT);
		assertThat(this.verifier.isVerified(SUSPICION.as(MemberStatus.DEAD))).isTrue();
		assertThat(List.of(rumor(SUBJECT, MemberStatus.SUSPECT, 999), rumor(SUBJECT, MemberStatus.SUSPECT, 1001),
				rumor(uri(4), MemberStatus.SUSPECT, 1000)))
			.noneMatch(this.verifier::isVerified);
	}

	@Test
	void aSubjectCanBeCheckedAgainAfterTwoProtocolPeriods() {
		verify(SUSPICION);
		assertThat(this.verifier.canVerify(uri(4))).isTrue();
		this.fixture.advance(OPTIONS.protocolPeriod().multipliedBy(2).minus(NANOSECOND));
		assertThat(this.verifier.canVerify(SUBJECT)).isFalse();
		this.fixture.advance(NANOSECOND);
		assertThat(this.verifier.canVerify(SUBJECT)).isTrue();
	}

	@Test
	void theNumberOfChecksIsLimited() {
		for (int i = 0; i < TarantoolSuspicionVerifier.MAX_CHECKS; i++) {
			assertThat(this.verifier.canVerify(SUBJECT)).isTrue();
			verify(rumor(uri(100 + i), MemberStatus.SUSPECT, 1));
		}
		assertThat(this.verifier.canVerify(SUBJECT)).isFalse();
	}

	private void verify(Rumor suspicion) {
		this.verifier.verify(suspicion, RECIPIENT, () -> this.reports++);
	}

	private void runUntilSubjectIsPinged() {
		verify(SUSPICION);
		this.fixture.advance(Duration.ZERO);
		answer(RECIPIENT);
	}

	private void runUntilLastPing() {
		runUntilSubjectIsPinged();
		this.fixture.advance(OPTIONS.ackTimeout());
	}

	private void answer(MemberUri member) {
		this.answers.remove(member).run();
	}

	private void assertNotVerified() {
		assertThat(this.verifier.isVerified(SUSPICION)).isFalse();
		assertThat(this.reports).isZero();
	}

}

package io.membership.spring.boot.autoconfigure.ownership;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.Ownership;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.autoconfigure.MockNodes;
import io.membership.spring.boot.autoconfigure.internal.ZonedCronExpression;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.scheduling.support.CronExpression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests {@link CronCalls} and {@link Takeover} with a job that is due every minute. */
class CronTakeoverTests {

	private static final Instant DUE = Instant.parse("2027-03-01T12:00:00Z");

	private static final MemberUri PREDECESSOR = MemberUri.of("old", 1);

	private final Membership node = mock();

	private final Ownership ownership = mock();

	private final NodeCandidacy candidacy = new NodeCandidacy("job", this.node, this.ownership);

	private Instant now = DUE.minusSeconds(30);

	private final CronCalls calls = new CronCalls(
			List.of(new ZonedCronExpression(CronExpression.parse("0 * * * * *"), ZoneOffset.UTC)), () -> this.now);

	private final Takeover takeover = new Takeover(() -> this.now);

	@BeforeEach
	void follow() {
		given(this.ownership.owners(Ownership.WHOLE, 2)).willReturn(List.of(PREDECESSOR));
		this.takeover.update(this.candidacy);
	}

	@Test
	void timeThatThePredecessorsClockHasPassedIsSkipped() {
		takeOverAt(DUE.minusMillis(200), Duration.ofMillis(300));
		assertThat(runsAt(DUE)).isFalse();
		assertThat(runsAt(DUE.plusSeconds(60))).isTrue();
	}

	@Test
	void timeThatThePredecessorsClockHasNotReachedRuns() {
		takeOverAt(DUE.minusMillis(200), Duration.ofMillis(100));
		assertThat(runsAt(DUE.minusMillis(5))).as("a call that is slightly early").isTrue();
	}

	@Test
	void wrongClockOfThePredecessorStopsTheJobForAtMostAMinute() {
		takeOverAt(DUE.minusMillis(200), Duration.ofHours(2));
		assertThat(runsAt(DUE)).isFalse();
		assertThat(runsAt(DUE.plusSeconds(60))).isTrue();
	}

	@Test
	void lateCallForATimeBeforeTheTakeoverIsSkipped() {
		takeOverAt(DUE.plusSeconds(2), Duration.ZERO);
		assertThat(runsAt(DUE.plusSeconds(5))).isFalse();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void timeDuringAPauseRunsOnlyIfNoOtherInstanceCanHaveRunIt(boolean isReserved) {
		takeOverAt(DUE.minusSeconds(20), Duration.ZERO);
		MemberUri self = MemberUri.of("new", 1);
		given(this.node.myself())
			.willReturn(new Member(self, MemberStatus.ALIVE, 1, Map.of(), Instant.EPOCH, null, null, null));
		NodeEngine engine = MockNodes.engineOf(this.node);
		given(engine.isReserved("job")).willReturn(isReserved);
		given(this.ownership.owners(Ownership.WHOLE, 2)).willReturn(List.of(self, PREDECESSOR));
		given(this.ownership.isMine()).willReturn(false);
		this.takeover.update(this.candidacy);
		given(this.ownership.isMine()).willReturn(true);
		assertThat(runsAt(DUE.plusSeconds(1))).isEqualTo(isReserved);
	}

	@Test
	void directCallRuns() {
		assertThat(runsAt(DUE)).isTrue();
		takeOverAt(DUE.plusSeconds(2), Duration.ZERO);
		assertThat(runsAt(DUE.plusSeconds(3))).isTrue();
	}

	@Test
	void callBeforeTheSchedulerHasStartedIsDirect() {
		this.now = DUE.plusSeconds(2);
		assertThat(this.calls.onCall(DUE.plusSeconds(1))).isNull();
	}

	@Test
	void onlyCandidateHasNoPredecessor() {
		given(this.ownership.owners(Ownership.WHOLE, 2)).willReturn(List.of());
		given(this.ownership.isMine()).willReturn(true);
		assertThat(new Takeover(() -> this.now).timeOfPredecessor(this.candidacy)).isNull();
	}

	private void takeOverAt(Instant time, Duration predecessorAhead) {
		given(this.node.member(PREDECESSOR)).willReturn(Optional
			.of(new Member(PREDECESSOR, MemberStatus.LEFT, 1, Map.of(), Instant.EPOCH, predecessorAhead, null, null)));
		given(this.ownership.owners(Ownership.WHOLE, 2)).willReturn(List.of());
		given(this.ownership.isMine()).willReturn(true);
		this.now = time;
		this.takeover.update(this.candidacy);
	}

	private boolean runsAt(Instant time) {
		this.now = time;
		Instant call = this.calls.onCall(Instant.EPOCH);
		return call == null || !this.calls.isRepetition(call, this.takeover.timeOfPredecessor(this.candidacy));
	}

}

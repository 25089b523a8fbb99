package io.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.Evidence.Cause;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Evidence}, mainly for the summary that appears in logs.
 */
class EvidenceTests {

	private static final MemberUri ONE = MemberUri.of("host", 3301);

	private static final MemberUri OTHER = MemberUri.of("host", 3302);

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			0 | 0 | 0 | no ack, no indirect prober available
			1 | 0 | 0 | no ack, 1 indirect probe failed
			3 | 0 | 0 | no ack, 3 indirect probes failed
			3 | 3 | 0 | no ack, 3 indirect probes failed (3 with a nack)
			3 | 1 | 0 | no ack, 3 indirect probes failed (1 with a nack)
			3 | 0 | 1 | no ack, 3 indirect probes failed (1 without a reply)
			3 | 1 | 2 | no ack, 3 indirect probes failed (1 with a nack, 2 without a reply)
			""")
	void failedProbeSummarizesIndirectProbes(int indirectProbers, int negativeAcks, int silent, String text) {
		assertThat(Evidence.ofProbe(Cause.PROBE_FAILED, indirectProbers, negativeAcks, silent)).hasToString(text);
	}

	@Test
	void refusedProbeMentionsPortUnreachable() {
		assertThat(Evidence.ofProbe(Cause.REFUSED, 1, 1, 0))
			.hasToString("no ack, port unreachable, 1 indirect probe failed (1 with a nack)");
	}

	@Test
	void reportedUpdateNamesTheReporter() {
		assertThat(Evidence.reported(Cause.RUMOR, ONE)).hasToString("rumor from host:3301");
		assertThat(Evidence.reported(Cause.SYNC, ONE)).hasToString("sync from host:3301");
		assertThat(Evidence.reported(Cause.RUMOR, null)).hasToString("rumor");
	}

	@Test
	void suspicionNamesTheSuspectingMembers() {
		assertThat(Evidence.reported(Cause.RUMOR, ONE).accusedBy(List.of(ONE, OTHER), List.of(OTHER)))
			.hasToString("rumor from host:3301, suspected by host:3301, host:3302 (refused)");
	}

	@Test
	void deathIncludesTheDurationOfTheSuspicion() {
		assertThat(Evidence.own(Cause.SUSPICION_TIMED_OUT)
			.accusedBy(List.of(ONE), List.of())
			.after(Duration.ofMillis(3049)))
			.hasToString("suspicion timed out, suspected for 3.0 s, suspected by host:3301");
	}

	@Test
	void refutationNamesTheSuspectingMembers() {
		assertThat(Evidence.reported(Cause.RUMOR, OTHER)
			.because(Cause.REFUTATION)
			.accusedBy(List.of(ONE), List.of())
			.after(Duration.ofMillis(450)))
			.hasToString("refutation from host:3302, suspected for 0.5 s, suspected by host:3301");
	}

	@Test
	void listOfSuspectingMembersIsCopied() {
		List<MemberUri> suspecting = new ArrayList<>(List.of(ONE));
		Evidence evidence = Evidence.own(Cause.SUSPICION_TIMED_OUT).accusedBy(suspecting, List.of());
		suspecting.add(OTHER);
		assertThat(evidence.accusers()).containsExactly(ONE);
	}

	@Test
	void accusedByWithEmptyListsReturnsTheSameInstance() {
		Evidence evidence = Evidence.own(Cause.STARTED);
		assertThat(evidence.accusedBy(List.of(), List.of())).isSameAs(evidence);
	}

}

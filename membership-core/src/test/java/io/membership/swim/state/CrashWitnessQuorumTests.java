package io.membership.swim.state;

import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.swim.FailureDetectorFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link CrashWitnessQuorum}. */
class CrashWitnessQuorumTests {

	private static final MemberUri TARGET = uri(2);

	private static final MemberUri WITNESS = uri(3);

	private static final MemberUri ON_WITNESS_HOST = uri(3, 1);

	private static final MemberUri ON_THIRD_HOST = uri(4);

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	private final CrashWitnessQuorum witnesses = this.fixture.table.witnessQuorum();

	@BeforeEach
	void addMembers() {
		this.fixture.add(TARGET, uri(2, 1), uri(2, 2), WITNESS, ON_WITNESS_HOST, ON_THIRD_HOST);
	}

	@Test
	void twoRefusedMembersOnDifferentHostsAreConclusive() {
		assertThat(areConclusive(List.of(), List.of(WITNESS, ON_THIRD_HOST))).isTrue();
	}

	@Test
	void oneRefusalAndOneSuspectingMemberOnAnotherHostAreConclusive() {
		assertThat(areConclusive(List.of(ON_THIRD_HOST), List.of(WITNESS))).isTrue();
	}

	@Test
	void suspectingMembersWithoutARefusalAreNotConclusive() {
		assertThat(areConclusive(List.of(WITNESS, ON_THIRD_HOST), List.of())).isFalse();
	}

	@Test
	void oneWitnessIsNotConclusiveEvenOnTheTargetsHost() {
		assertThat(areConclusive(List.of(), List.of(uri(2, 1)))).isFalse();
	}

	@Test
	void aWitnessThatIsNamedTwiceCountsOnce() {
		assertThat(areConclusive(List.of(), List.of(uri(2, 1), uri(2, 1)))).isFalse();
		assertThat(areConclusive(List.of(uri(2, 1)), List.of(uri(2, 1)))).isFalse();
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 99 })
	void theTargetAndNonMembersAreNotWitnesses(int invalid) {
		assertThat(areConclusive(List.of(uri(invalid)), List.of(WITNESS))).isFalse();
		assertThat(areConclusive(List.of(WITNESS, ON_THIRD_HOST), List.of(uri(invalid)))).isFalse();
	}

	@Test
	void witnessesOnOneHostAreNotConclusive() {
		assertThat(areConclusive(List.of(), List.of(WITNESS, ON_WITNESS_HOST))).isFalse();
	}

	@Test
	void witnessesOnTheTargetsHostAreConclusive() {
		assertThat(areConclusive(List.of(), List.of(uri(2, 1), uri(2, 2)))).isTrue();
	}

	@Test
	void witnessesOnOneHostAreConclusiveIfTheClusterHasNoThirdHost() {
		FailureDetectorFixture twoHosts = new FailureDetectorFixture();
		List<MemberUri> refused = List.of(FailureDetectorFixture.SELF, uri(1, 1));
		twoHosts.add(uri(1, 1), TARGET, uri(2, 1));
		assertThat(twoHosts.table.witnessQuorum().confirmsClosedPort(TARGET, List.of(), refused)).isTrue();
		twoHosts.add(ON_THIRD_HOST);
		assertThat(twoHosts.table.witnessQuorum().confirmsClosedPort(TARGET, List.of(), refused)).isFalse();
	}

	@Test
	void aThirdHostIsNeitherTheWitnessHostNorTheTargetsHost() {
		assertThat(isOnThirdHost(ON_THIRD_HOST)).isTrue();
		assertThat(isOnThirdHost(ON_WITNESS_HOST)).isFalse();
		assertThat(isOnThirdHost(uri(2, 1))).isFalse();
	}

	@Test
	void aSuspectCountsAsAThirdHostUntilItIsDead() {
		this.fixture.set(ON_THIRD_HOST, MemberStatus.SUSPECT, 1);
		assertThat(isOnThirdHost(ON_THIRD_HOST)).isTrue();
		this.fixture.set(ON_THIRD_HOST, MemberStatus.DEAD, 1);
		assertThat(isOnThirdHost(ON_THIRD_HOST)).isFalse();
	}

	@Test
	void aMemberThatSendsNoNackDoesNotCountAsAThirdHost() {
		this.fixture.table.updateMeasurements(ON_THIRD_HOST, 0);
		assertThat(isOnThirdHost(ON_THIRD_HOST)).isFalse();
	}

	@Test
	void aPairSpansTwoHostsIfPossible() {
		assertThat(this.witnesses.selectTwoWitnesses(List.of(WITNESS, ON_WITNESS_HOST, ON_THIRD_HOST)))
			.containsExactly(WITNESS, ON_THIRD_HOST);
		assertThat(this.witnesses.selectTwoWitnesses(List.of(WITNESS, ON_WITNESS_HOST, uri(3, 2))))
			.containsExactly(WITNESS, ON_WITNESS_HOST);
	}

	private boolean areConclusive(List<MemberUri> suspectingMembers, List<MemberUri> refused) {
		return this.witnesses.confirmsClosedPort(TARGET, suspectingMembers, refused);
	}

	private boolean isOnThirdHost(MemberUri member) {
		return this.witnesses.isOnThirdHost(this.fixture.table.get(member), WITNESS, TARGET);
	}

}

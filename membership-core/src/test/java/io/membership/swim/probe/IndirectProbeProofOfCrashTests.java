package io.membership.swim.probe;

import java.util.List;

import io.membership.MemberUri;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.FailureDetectorFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link IndirectProbe#proofOfCrash}. */
class IndirectProbeProofOfCrashTests {

	private static final MemberUri PROBER = FailureDetectorFixture.SELF;

	private static final MemberUri TARGET = uri(2);

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	private final IndirectProbe indirectProbe = new IndirectProbe();

	@BeforeEach
	void addMembers() {
		this.fixture.add(uri(1, 1), TARGET, uri(3));
	}

	@Test
	void theProofNamesTwoRefusedMembersOnDifferentHosts() {
		List.of(PROBER, uri(1, 1), uri(3)).forEach(this.indirectProbe::recordRefusal);
		assertProof(RumorExtensionFields.ofSuspicion(List.of(), List.of(PROBER, uri(3))));
	}

	@Test
	void theProberIsAWitnessWithoutARefusalOfItsOwn() {
		this.indirectProbe.recordRefusal(uri(3));
		assertProof(RumorExtensionFields.ofSuspicion(List.of(PROBER, uri(3)), List.of(uri(3))));
	}

	@Test
	void theProbersOwnRefusalAndAPlainNackAreNotAProof() {
		this.indirectProbe.recordRefusal(PROBER);
		this.indirectProbe.addProber(uri(3), true, 0);
		this.indirectProbe.recordNack(uri(3), false);
		assertNoProof();
	}

	@Test
	void refusalsOnTheProbersHostAreNotAProof() {
		List.of(PROBER, uri(1, 1)).forEach(this.indirectProbe::recordRefusal);
		assertNoProof();
	}

	private void assertProof(RumorExtensionFields expected) {
		assertThat(this.indirectProbe.proofOfCrash(PROBER, TARGET, this.fixture.table.witnessQuorum()))
			.isEqualTo(expected);
	}

	private void assertNoProof() {
		assertThat(this.indirectProbe.proofOfCrash(PROBER, TARGET, this.fixture.table.witnessQuorum())).isNull();
	}

}

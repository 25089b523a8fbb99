package io.membership.swim;

import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.membership.MemberUri;
import io.membership.message.Supplement;

import static io.membership.swim.VirtualMesh.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link Helpers#proofOfCrash}. */
class HelpersProofOfCrashTests {

	private static final MemberUri PROBER = DetectorFixture.SELF;

	private static final MemberUri TARGET = uri(2);

	private final DetectorFixture fixture = new DetectorFixture();

	private final Helpers helpers = new Helpers();

	@BeforeEach
	void addMembers() {
		this.fixture.add(uri(1, 1), TARGET, uri(3));
	}

	@Test
	void theProofNamesTwoRefusedMembersOnDifferentHosts() {
		List.of(PROBER, uri(1, 1), uri(3)).forEach(this.helpers::refused);
		assertProof(Supplement.ofAccusers(List.of(), List.of(PROBER, uri(3))));
	}

	@Test
	void theProberIsAWitnessWithoutARefusalOfItsOwn() {
		this.helpers.refused(uri(3));
		assertProof(Supplement.ofAccusers(List.of(PROBER, uri(3)), List.of(uri(3))));
	}

	@Test
	void theProbersOwnRefusalAndAPlainNackAreNotAProof() {
		this.helpers.refused(PROBER);
		this.helpers.ask(uri(3), true, 0);
		this.helpers.nack(uri(3), false);
		assertNoProof();
	}

	@Test
	void refusalsOnTheProbersHostAreNotAProof() {
		List.of(PROBER, uri(1, 1)).forEach(this.helpers::refused);
		assertNoProof();
	}

	private void assertProof(Supplement expected) {
		assertThat(this.helpers.proofOfCrash(PROBER, TARGET, this.fixture.table.witnesses())).isEqualTo(expected);
	}

	private void assertNoProof() {
		assertThat(this.helpers.proofOfCrash(PROBER, TARGET, this.fixture.table.witnesses())).isNull();
	}

}

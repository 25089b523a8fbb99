package io.membership.swim;

import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link Reconciliation} determines whether other members have the same member
 * list.
 */
class ReconciliationTests {

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.VIEW_DIGEST))
		.build();

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final ProtocolFixture context = Unwired.context(this.environment, () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private final Reconciliation reconciliation = this.context.newReconciliation(this.context.newDissemination(),
			this.table::adopt);

	@BeforeEach
	void appear() {
		this.table.adopt(alive(1), EVIDENCE);
		this.table.adopt(alive(2), EVIDENCE);
	}

	@Test
	void agreementRequiresAMatchingDigest() {
		assertThat(this.reconciliation.isAgreed()).isFalse();
		this.reconciliation.heard(uri(2), this.table.digest());
		assertThat(this.reconciliation.isAgreed()).isTrue();
	}

	@Test
	void agreementEndsWithADifferentDigest() {
		this.reconciliation.heard(uri(2), this.table.digest());
		this.reconciliation.heard(uri(3), this.table.digest() + 1);
		assertThat(this.reconciliation.isAgreed()).isFalse();
	}

	@Test
	void agreementEndsWhenTheMemberListChanges() {
		this.reconciliation.heard(uri(2), this.table.digest());
		this.table.adopt(alive(3), EVIDENCE);
		assertThat(this.reconciliation.isAgreed()).isFalse();
	}

	@Test
	void agreementDoesNotComeFromThisNodeItself() {
		this.reconciliation.heard(uri(1), this.table.digest());
		assertThat(this.reconciliation.isAgreed()).isFalse();
	}

	@Test
	void agreementIsImpossibleWithAnAllowList() {
		this.reconciliation.heard(uri(2), this.table.digest());
		this.table.allow(List.of(uri(1), uri(2)));
		assertThat(this.reconciliation.isAgreed()).isFalse();
		assertThat(this.reconciliation.isPossible()).isFalse();
		assertThat(this.reconciliation.isMine(this.table.digest())).isFalse();
	}

	@Test
	void agreementIsImpossibleWithoutTheExtension() {
		this.reconciliation.heard(uri(2), this.table.digest());
		this.options = MembershipOptions.REFERENCE;
		assertThat(this.reconciliation.isAgreed()).isFalse();
	}

}

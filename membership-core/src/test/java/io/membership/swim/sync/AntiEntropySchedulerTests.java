package io.membership.swim.sync;

import java.util.List;
import java.util.Set;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.state.MemberTable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link AntiEntropyScheduler} determines whether other members have the same
 * member list.
 */
class AntiEntropySchedulerTests {

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.VIEW_DIGEST))
		.build();

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private final AntiEntropyScheduler reconciliation = this.context
		.newAntiEntropyScheduler(this.context.newDissemination(), this.table::apply);

	@BeforeEach
	void addMembers() {
		this.table.apply(alive(1), EVIDENCE);
		this.table.apply(alive(2), EVIDENCE);
	}

	@Test
	void agreementRequiresAMatchingDigest() {
		assertThat(this.reconciliation.isInSync()).isFalse();
		this.reconciliation.recordDigest(uri(2), this.table.digest());
		assertThat(this.reconciliation.isInSync()).isTrue();
	}

	@Test
	void agreementEndsWithADifferentDigest() {
		this.reconciliation.recordDigest(uri(2), this.table.digest());
		this.reconciliation.recordDigest(uri(3), this.table.digest() + 1);
		assertThat(this.reconciliation.isInSync()).isFalse();
	}

	@Test
	void agreementEndsWhenTheMemberListChanges() {
		this.reconciliation.recordDigest(uri(2), this.table.digest());
		this.table.apply(alive(3), EVIDENCE);
		assertThat(this.reconciliation.isInSync()).isFalse();
	}

	@Test
	void agreementDoesNotComeFromThisNodeItself() {
		this.reconciliation.recordDigest(uri(1), this.table.digest());
		assertThat(this.reconciliation.isInSync()).isFalse();
	}

	@Test
	void agreementIsImpossibleWithAnAllowList() {
		this.reconciliation.recordDigest(uri(2), this.table.digest());
		this.table.setAllowedMembers(List.of(uri(1), uri(2)));
		assertThat(this.reconciliation.isInSync()).isFalse();
		assertThat(this.reconciliation.supportsDigests()).isFalse();
		assertThat(this.reconciliation.matchesLocalDigest(this.table.digest())).isFalse();
	}

	@Test
	void agreementIsImpossibleWithoutTheExtension() {
		this.reconciliation.recordDigest(uri(2), this.table.digest());
		this.options = MembershipOptions.REFERENCE;
		assertThat(this.reconciliation.isInSync()).isFalse();
	}

}

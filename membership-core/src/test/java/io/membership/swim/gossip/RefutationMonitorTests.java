package io.membership.swim.gossip;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the memory use of {@link RefutationMonitor}. */
class RefutationMonitorTests {

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(16);

	private final RefutationMonitor monitor = new RefutationMonitor(this.cluster.node(1).environment(),
			() -> MembershipOptions.DEFAULTS);

	@Test
	void expiredHistoriesAreDiscarded() {
		refute(SwimTestData.uri(2));
		this.cluster.advance(Duration.ofSeconds(29));
		refute(SwimTestData.uri(3));
		assertThat(this.monitor.trackedMembers()).isEqualTo(2);
		this.cluster.advance(Duration.ofSeconds(1));
		refute(SwimTestData.uri(3));
		assertThat(this.monitor.trackedMembers()).isOne();
	}

	private void refute(MemberUri member) {
		this.monitor.onRumorApplied(SwimTestData.rumor(member, MemberStatus.ALIVE, 2),
				SwimTestData.rumor(member, MemberStatus.SUSPECT, 1));
	}

}

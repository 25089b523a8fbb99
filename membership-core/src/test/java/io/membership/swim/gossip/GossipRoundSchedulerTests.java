package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.MembershipOptions;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link GossipRoundScheduler}. */
class GossipRoundSchedulerTests {

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final ProtocolFixture fixture = NoOpListeners.fixture(this.environment, () -> MembershipOptions.DEFAULTS,
			VirtualSwimCluster.uri(1));

	@ParameterizedTest
	@CsvSource({ "1, 200", "3, 600", "9, 1800" })
	void localHealthMultiplierLengthensThePeriod(int multiplier, long expectedMillis) {
		List<Long> roundMillis = new ArrayList<>();
		this.fixture.health().adjust(multiplier - 1);
		new GossipRoundScheduler(this.environment, () -> MembershipOptions.DEFAULTS, this.fixture.clock(),
				this.fixture.health(), () -> true, () -> roundMillis.add(this.environment.time().elapsed().toMillis()))
			.start();
		this.environment.time().advance(Duration.ofSeconds(6));
		assertThat(roundMillis).startsWith(0L, expectedMillis);
	}

}

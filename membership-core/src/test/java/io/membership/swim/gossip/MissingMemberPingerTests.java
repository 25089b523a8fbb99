package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.support.Backoff;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the rate limit of {@link MissingMemberPinger} and the backoff between its rounds.
 */
class MissingMemberPingerTests {

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final List<MemberUri> pinged = new ArrayList<>();

	private final Set<MemberUri> responded = new HashSet<>();

	private final MissingMemberPinger queue = SwimTestData.fixture(this.environment)
		.newPingQueue(MissingMemberPinger.Pace.BATCHED, (uri) -> !this.responded.contains(uri), this.pinged::add);

	@Test
	void roundPingsMissingMembersInBatchesAndThenPauses() {
		this.queue.startRound(uris(40), Duration.ofSeconds(1), this.pinged::clear);
		assertThat(this.pinged).isEqualTo(uris(16));
		this.responded.addAll(uris(30));
		run(1049);
		assertThat(this.pinged).hasSize(26);
		run(1);
		assertThat(this.pinged).isEmpty();
	}

	@Test
	void pingsAreRateLimitedAndTheQueueIsBounded() {
		uris(5000).forEach(this.queue::enqueue);
		run(99);
		assertThat(this.pinged).hasSize(32);
		run(60_000);
		assertThat(this.pinged).hasSize(1024);
		assertThat(this.queue.isBusy()).isFalse();
	}

	@Test
	void backoffDoublesAndResetsAfterAnIdleTime() {
		Backoff backoff = new Backoff(this.environment::nanoTime, () -> Duration.ofMillis(10),
				() -> Duration.ofMillis(50));
		assertThat(Stream.generate(backoff::next).limit(4).map(Duration::toMillis)).containsExactly(10L, 20L, 40L, 50L);
		run(49);
		assertThat(backoff.tryAcquire()).isFalse();
		run(52);
		assertThat(backoff.tryAcquire()).isTrue();
		assertThat(backoff.currentDelay()).hasMillis(10);
	}

	private static List<MemberUri> uris(int count) {
		return IntStream.range(2, 2 + count).mapToObj(SwimTestData::uri).toList();
	}

	private void run(long millis) {
		this.environment.time().advance(Duration.ofMillis(millis));
	}

}

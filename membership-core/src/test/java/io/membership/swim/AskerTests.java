package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import io.membership.MemberUri;
import io.membership.support.Backoff;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the rate limit of {@link Asker} and the backoff between its rounds.
 */
class AskerTests {

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final List<MemberUri> asked = new ArrayList<>();

	private final Set<MemberUri> heard = new HashSet<>();

	private final Asker asker = Samples.context(this.environment)
		.newAsker(Asker.Pace.MANY, (uri) -> !this.heard.contains(uri), this.asked::add);

	@Test
	void roundPingsMissingMembersInBatchesAndThenPauses() {
		this.asker.round(uris(40), Duration.ofSeconds(1), this.asked::clear);
		assertThat(this.asked).isEqualTo(uris(16));
		this.heard.addAll(uris(30));
		run(1049);
		assertThat(this.asked).hasSize(26);
		run(1);
		assertThat(this.asked).isEmpty();
	}

	@Test
	void pingsAreRateLimitedAndTheQueueIsBounded() {
		uris(5000).forEach(this.asker::ask);
		run(99);
		assertThat(this.asked).hasSize(32);
		run(60_000);
		assertThat(this.asked).hasSize(1024);
		assertThat(this.asker.isBusy()).isFalse();
	}

	@Test
	void backoffDoublesAndResetsAfterAnIdleTime() {
		Backoff pauses = new Backoff(this.environment::nanoTime, () -> Duration.ofMillis(10),
				() -> Duration.ofMillis(50));
		assertThat(Stream.generate(pauses::next).limit(4).map(Duration::toMillis)).containsExactly(10L, 20L, 40L, 50L);
		run(49);
		assertThat(pauses.isDue()).isFalse();
		run(52);
		assertThat(pauses.isDue()).isTrue();
		assertThat(pauses.pause()).hasMillis(10);
	}

	private static List<MemberUri> uris(int count) {
		return IntStream.range(2, 2 + count).mapToObj(Samples::uri).toList();
	}

	private void run(long millis) {
		this.environment.time().advance(Duration.ofMillis(millis));
	}

}

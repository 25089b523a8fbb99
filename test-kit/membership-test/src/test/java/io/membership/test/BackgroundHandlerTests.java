package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.Membership;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link VirtualNetwork#useBackgroundThreads()}. */
@Timeout(60)
class BackgroundHandlerTests {

	/** Passes as soon as the simulation skips to a timer ahead of a handler. */
	private static final Duration TIMEOUT = Duration.ofMillis(100);

	@Test
	void sameSeedProducesTheSamePackets() {
		assertThat(Stream.generate(BackgroundHandlerTests::fingerprint).limit(3).distinct()).hasSize(1);
	}

	private static long fingerprint() {
		try (Pair pair = new Pair()) {
			for (int round = 0; round < 5; round++) {
				pair.request("forward").join();
				CompletableFuture.allOf(pair.request("forward"), pair.request("echo")).join();
				pair.network.run(Duration.ofMillis(300));
			}
			return pair.network.fingerprint();
		}
	}

	@Test
	void threadThatAdvancesTheTimeWaitsForTheHandlerThatAnotherHasStarted() throws Exception {
		try (Pair pair = new Pair(); ExecutorService threads = Executors.newFixedThreadPool(8)) {
			List<Callable<byte[]>> calls = new ArrayList<>();
			// Without the lock, the other threads could use up a request's timeout before
			// it is sent
			Callable<byte[]> call = () -> pair.network.locked(() -> pair.request("echo")).join();
			IntStream.range(0, 800).forEach((_) -> calls.add(call));
			for (Future<byte[]> reply : threads.invokeAll(calls)) {
				assertThat(reply.get()).containsExactly(1);
			}
		}
	}

	private static final class Pair implements AutoCloseable {

		final VirtualNetwork network = new VirtualNetwork(7);

		private final Membership a = start("a");

		private final Membership b = start("b");

		Pair() {
			this.network.useBackgroundThreads();
			this.a.messages().respond("echo", (request) -> request.content());
			this.b.messages().respond("echo", (request) -> request.content());
			this.b.messages()
				.respond("forward",
						(request) -> this.b.messages()
							.request(request.sender(), "echo", request.content(), TIMEOUT)
							.join());
			this.network.run(Duration.ofSeconds(5));
		}

		private Membership start(String host) {
			return Membership.builder()
				.platform(this.network.host(host))
				.seeds("a:3301")
				.allowUnprotectedMessages(true)
				.start();
		}

		CompletableFuture<byte[]> request(String topic) {
			return this.a.messages().request(this.b.myself().uri(), topic, new byte[] { 1 }, TIMEOUT);
		}

		@Override
		public void close() {
			this.a.crash();
			this.b.crash();
		}

	}

}

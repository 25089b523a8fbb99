package io.membership.spring.boot.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.membership.MessageException;
import io.membership.MessageFailure;
import io.membership.TopicRegistration;
import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.spring.boot.messages.ClusterReplies;
import io.membership.spring.boot.messages.ClusterRequestHandler;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.entry;

/** Tests for messages between the application and its peers, in virtual time. */
@SpringBootTest(classes = TestMeshMessagesTests.Stock.class)
@ImportAutoConfiguration(JacksonAutoConfiguration.class)
@AutoConfigureTestMembership
@Timeout(60)
class TestMeshMessagesTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(5);

	@Nested
	@TestPropertySource(properties = "membership.encryption.key=base64:dGhlIGtleSBvZiBhIG1lc2ggaW4gb3VyIHRlc3RzISE=")
	class Encrypted extends Scenarios {

	}

	@Nested
	@TestPropertySource(properties = "membership.messages.allow-unprotected=true")
	class Unprotected extends Scenarios {

	}

	abstract static class Scenarios {

		@Autowired
		private TestMesh mesh;

		@Autowired
		private ClusterMessages messages;

		@Test
		void peerCallsTheApplicationsHandler() {
			ClusterMessages peer = this.mesh.addPeer("b:3301").messages();
			assertThat(peer.request(this.mesh.applicationUri(), "stock", "tea", Integer.class, TIMEOUT).join())
				.isEqualTo(3);
		}

		@ParameterizedTest
		@ValueSource(booleans = { true, false })
		@SuppressWarnings("FutureReturnValueIgnored") // The future is the handler's reply
		void virtualTimeWaitsForAHandlersOwnThread(boolean isLocal) {
			ClusterMessages caller = isLocal ? this.messages : this.mesh.addPeer("b:3301").messages();
			Executor slow = CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS);
			TopicRegistration registration = this.messages.respond("slow", String.class,
					(text) -> CompletableFuture.supplyAsync(() -> text, slow));
			try (registration) {
				assertThat(caller.request(this.mesh.applicationUri(), "slow", "tea", String.class, TIMEOUT).join())
					.isEqualTo("tea");
			}
		}

		@Test
		@SuppressWarnings("FutureReturnValueIgnored") // The future is the handler's reply
		void handlerThatIsSlowerThanTheTimeoutTimesOut() {
			Executor slow = CompletableFuture.delayedExecutor(1500, TimeUnit.MILLISECONDS);
			TopicRegistration registration = this.messages.respond("slow", String.class,
					(text) -> CompletableFuture.supplyAsync(() -> text, slow));
			try (registration) {
				CompletableFuture<String> reply = this.messages.request(this.mesh.applicationUri(), "slow", "tea",
						String.class, Duration.ofMillis(150));
				assertThat(failureOf(reply).reason()).isEqualTo(MessageFailure.TIMEOUT);
			}
		}

		@Test
		@SuppressWarnings("FutureReturnValueIgnored") // The future is the handler's reply
		void handlerThatForwardsARequestDoesNotStopVirtualTime() {
			ClusterMessages peer = this.mesh.addPeer("b:3301").messages();
			TopicRegistration registration = this.messages.respond("forward", String.class,
					(product) -> peer.request(this.mesh.applicationUri(), "stock", product, Integer.class, TIMEOUT));
			try (registration) {
				assertThat(peer.request(this.mesh.applicationUri(), "forward", "tea", Integer.class, TIMEOUT).join())
					.isEqualTo(3);
			}
		}

		@Test
		void failedRequestTellsWhetherItMayHaveRun() {
			TestPeer silent = this.mesh.addPeer("b:3301");
			silent.membership().messages().respondAsync("stock", (_) -> new CompletableFuture<>());
			this.mesh.run(Duration.ofSeconds(5));
			assertThat(failureOf(this.messages.request(silent.uri(), "unknown", "tea", Integer.class, TIMEOUT))
				.mayHaveRun()).isFalse();
			CompletableFuture<Integer> sent = this.messages.request(silent.uri(), "stock", "tea", Integer.class,
					TIMEOUT);
			this.mesh.run(Duration.ofSeconds(1));
			silent.kill();
			assertThat(failureOf(sent).reason()).isNotEqualTo(MessageFailure.TIMEOUT);
			assertThat(failureOf(sent).mayHaveRun()).isTrue();
			assertThat(
					failureOf(this.messages.request(silent.uri(), "stock", "tea", Integer.class, TIMEOUT)).mayHaveRun())
				.isFalse();
		}

		private static MessageException failureOf(CompletableFuture<?> reply) {
			return (MessageException) catchThrowable(reply::join).getCause();
		}

		@Test
		void askAdvancesVirtualTimeUntilItsTimeout() {
			TestPeer answering = this.mesh.addPeer("b:3301");
			TestPeer silent = this.mesh.addPeer("c:3301");
			answering.messages().respond("stock", String.class, (_) -> 7);
			silent.membership().messages().respondAsync("stock", (_) -> new CompletableFuture<>());
			this.mesh.run(Duration.ofSeconds(5));
			ClusterReplies<Integer> result = this.messages.ask("stock", "tea", Integer.class, TIMEOUT).join();
			assertThat(result.replies()).containsOnly(entry(this.mesh.applicationUri(), 3), entry(answering.uri(), 7));
			assertThat(result.failures()).hasEntrySatisfying(silent.uri(),
					(failure) -> assertThat(failure.reason()).isEqualTo(MessageFailure.TIMEOUT));
		}

		@RepeatedTest(2)
		void listenerThatATestAddsRunsOnceOnAnotherThread() {
			List<Thread> threads = new ArrayList<>();
			TopicRegistration registration = this.messages.topic("news", String.class)
				.subscribe((_, _) -> threads.add(Thread.currentThread()));
			try (registration) {
				this.mesh.addPeer("b:3301").messages().topic("news", String.class).publish("hello");
				this.mesh.runUntil(() -> !threads.isEmpty());
			}
			assertThat(threads).hasSize(1).doesNotContain(Thread.currentThread());
		}

	}

	/** Not a component, because the application of other tests scans this package. */
	static class Stock {

		@ClusterRequestHandler("stock")
		int stock(String product) {
			return product.length();
		}

	}

}

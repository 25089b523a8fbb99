package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.membership.Encryption;
import io.membership.Membership;
import io.membership.MessageException;
import io.membership.MessageFailure;
import io.membership.Messages;
import io.membership.node.MembershipFacade;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static io.membership.test.MessageCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests replies that wait for the network. Encryption is off to save CPU time. */
class MessageReplyTests {

	private static final byte[] PAGE = new byte[1_000_000];

	/** The number of pages that exceeds the queue for one requester and topic. */
	private static final int MANY = 20;

	@RegisterExtension
	final CapturedLog log = new CapturedLog("io.membership.messaging.MessageCounters").onTestThread();

	private final MessageCluster cluster = new MessageCluster(3);

	private final Membership client = start();

	private final Membership server = start();

	private final List<CompletableFuture<byte[]>> openReplies = new ArrayList<>();

	private final AtomicInteger calls = new AtomicInteger();

	MessageReplyTests() {
		this.server.messages().respond("page", (_) -> {
			this.calls.incrementAndGet();
			return PAGE;
		});
		this.server.messages().respondAsync("later", (_) -> {
			CompletableFuture<byte[]> reply = new CompletableFuture<>();
			this.openReplies.add(reply);
			return reply;
		});
		this.cluster.run(1);
	}

	@AfterEach
	void stop() {
		this.cluster.close();
	}

	@Test
	void responderWaitsForAPausedRequesterAndLosesNothing() {
		List<CompletableFuture<byte[]>> replies = requestPagesAndFreeze();
		this.cluster.run(1);
		assertThat(this.calls.get()).isLessThan(5);
		this.cluster.host(this.client).thaw();
		assertAllArrive(replies);
	}

	@Test
	void thousandOpenRequestsToASynchronousResponderAllSucceed() {
		byte[] report = new byte[100_000];
		this.server.messages().respond("report", (_) -> report);
		this.cluster.run(1);
		assertThat(request(this.client, this.server, "report", 1000))
			.allMatch((reply) -> reply.join().length == report.length);
	}

	@Test
	void pausedRequesterDoesNotDelayOthers() {
		Membership other = start();
		requestPagesAndFreeze();
		List<CompletableFuture<byte[]>> replies = request(other, this.server, "page", 1);
		this.cluster.run(1);
		assertThat(replies.get(0)).isCompleted();
	}

	@Test
	void stopWaitsForHeldRequests() {
		requestPagesAndFreeze();
		assertThat(((MembershipFacade) this.server).stopListeners(() -> Duration.ofSeconds(1)))
			.containsExactly("a listener or handler of the topic 'page'");
	}

	@Test
	void asynchronousRepliesThatCompleteAtOnceAllArrive() {
		List<CompletableFuture<byte[]>> replies = request(this.client, this.server, "later", MANY);
		this.cluster.run(1);
		this.openReplies.forEach((reply) -> reply.complete(PAGE));
		assertAllArrive(replies);
	}

	@Test
	void asynchronousRepliesToAPausedRequesterBlockNoThreadAndAreReported() {
		request(this.client, this.server, "later", MANY);
		this.cluster.run(1);
		this.cluster.host(this.client).freeze();
		Duration start = this.cluster.network().elapsed();
		this.openReplies.forEach((reply) -> reply.complete(PAGE));
		assertThat(this.cluster.network().elapsed()).isEqualTo(start);
		this.cluster.run(4);
		assertThat(failures(this.server)).isEqualTo(Map.of(MessageFailure.QUEUE_FULL, MANY - 16L));
		assertThat(this.log.warnings()).singleElement().asString().contains("Dropped a reply", "topic=later");
	}

	@Test
	void requestWhoseReplyWasDroppedMayHaveRun() {
		List<CompletableFuture<byte[]>> replies = request(this.client, this.server, "later", MANY);
		this.cluster.run(1);
		this.cluster.host(this.client).freeze();
		this.openReplies.forEach((reply) -> reply.complete(PAGE));
		this.cluster.run(4);
		this.cluster.host(this.client).thaw();
		this.cluster.run(2);
		assertThat(replies.getLast().exceptionNow()).isInstanceOfSatisfying(MessageException.class, (failure) -> {
			assertThat(failure.reason()).isEqualTo(MessageFailure.QUEUE_FULL);
			assertThat(failure.mayHaveRun()).isTrue();
		});
	}

	@Test
	void requestThatAFullQueueHasRefusedHasNotRun() {
		List<CompletableFuture<byte[]>> replies = IntStream.range(0, 4 * MANY)
			.mapToObj((_) -> this.server.messages().request(uri(this.server), "later", PAGE, Duration.ofSeconds(5)))
			.toList();
		this.cluster.run(1);
		assertThat(replies.getLast().exceptionNow()).isInstanceOfSatisfying(MessageException.class, (failure) -> {
			assertThat(failure.reason()).isEqualTo(MessageFailure.QUEUE_FULL);
			assertThat(failure.mayHaveRun()).isFalse();
		});
	}

	@Test
	void membersWhoseRespondersCallEachOtherDoNotDeadlock() {
		Messages messages = this.client.messages();
		messages.respondAsync("relay", (request) -> request(this.client, this.server, "page", 1).get(0));
		this.cluster.run(1);
		assertAllArrive(request(this.server, this.client, "relay", MANY));
	}

	@Test
	void repliesOfABrokenConnectionAreCountedAndLoggedOnce() {
		requestPagesAndFreeze();
		this.cluster.cutTcp(this.server, Duration.ofSeconds(1));
		this.cluster.run(1);
		assertThat(failures(this.server)).isEqualTo(Map.of(MessageFailure.UNREACHABLE, (long) MANY));
		assertThat(this.log.warnings()).singleElement().asString().contains("Dropped a reply", "topic=page");
	}

	@Test
	void replyToARequesterThatHasShutDownIsNoFailure() {
		request(this.client, this.server, "later", 1);
		this.cluster.run(1);
		this.client.close();
		this.cluster.run(1);
		this.openReplies.get(0).complete(PAGE);
		assertThat(failures(this.server)).isEmpty();
	}

	@Test
	void replyArrivesWhileTheInboxesOfTheRequesterAreFull() {
		Messages messages = this.client.messages();
		List<CompletableFuture<byte[]>> replies = new ArrayList<>();
		for (int i = 0; i < 6; i++) {
			String topic = "blocked" + i;
			messages.subscribe(topic, (_) -> {
				if (replies.isEmpty()) {
					replies.addAll(request(this.client, this.server, "page", 1));
				}
				replies.get(0).handle((_, _) -> true).join();
			});
		}
		for (int i = 0; i < 6; i++) {
			boolean fits = true;
			while (fits) {
				fits = messages.publish("blocked" + i, PAGE).isEmpty();
			}
		}
		assertThat(messages.statistics().incomingQueueBytes()).isGreaterThan((64 << 20) - 2L * PAGE.length);
		this.cluster.run(1);
		assertThat(replies.get(0)).isCompleted();
	}

	@Test
	void replyIsSentWhileTheOutboxesOfTheResponderAreFull() {
		Membership paused = start();
		List<String> topics = IntStream.range(0, 8).mapToObj((i) -> "full" + i).toList();
		topics.forEach((topic) -> paused.messages().subscribe(topic, (_) -> {
		}));
		this.cluster.run(1);
		this.cluster.host(paused).freeze();
		Messages messages = this.server.messages();
		for (String topic : topics) {
			boolean fits = true;
			while (fits) {
				fits = messages.publish(topic, PAGE).isEmpty();
			}
		}
		assertThat(messages.statistics().outgoingQueueBytes()).isGreaterThan((64L << 20) - PAGE.length);
		List<CompletableFuture<byte[]>> replies = request(this.client, this.server, "page", 1);
		this.cluster.run(1);
		assertThat(replies.get(0)).isCompleted();
	}

	private Membership start() {
		return this.cluster.start((builder) -> builder.encryption(Encryption.NONE).allowUnprotectedMessages(true));
	}

	private List<CompletableFuture<byte[]>> requestPagesAndFreeze() {
		List<CompletableFuture<byte[]>> replies = request(this.client, this.server, "page", MANY);
		assertThat(this.cluster.network().runUntil(() -> this.calls.get() > 0, Duration.ofSeconds(1))).isTrue();
		this.cluster.host(this.client).freeze();
		return replies;
	}

	private static List<CompletableFuture<byte[]>> request(Membership from, Membership to, String topic, int count) {
		return IntStream.range(0, count)
			.mapToObj((_) -> from.messages().request(uri(to), topic, new byte[0], Duration.ofMinutes(1)))
			.toList();
	}

	private static void assertAllArrive(List<CompletableFuture<byte[]>> replies) {
		assertThat(replies).allSatisfy((reply) -> assertThat(reply.join().length).isEqualTo(PAGE.length));
	}

	private static Map<MessageFailure, Long> failures(Membership node) {
		return node.messages().statistics().failures();
	}

}

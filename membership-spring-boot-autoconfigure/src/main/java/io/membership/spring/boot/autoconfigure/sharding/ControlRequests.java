package io.membership.spring.boot.autoconfigure.sharding;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.membership.MemberUri;

/**
 * The requests on a job's topic that call no handler. {@code wire-protocol.md} describes
 * them. Thread-safe.
 */
final class ControlRequests {

	/** No application can choose these names, because they have a control character. */
	static final String RELEASE = "\trelease/1";

	static final String PROMOTE = "\tpromote/1";

	private static final Duration TIMEOUT = Duration.ofSeconds(1);

	private final ShardContext job;

	ControlRequests(ShardContext job) {
		this.job = job;
	}

	/** Asks the instances that still have a key to release it ahead of their others. */
	void requestKey(String key) {
		this.job.transfer().request(key, this::ask);
	}

	private void ask(MemberUri member, String key, byte[] question, Consumer<byte[]> onAnswer) {
		this.job.scheduler().complete(() -> {
			CompletableFuture<?> _ = send(member, key, RELEASE, question).whenComplete((reply, _) -> onAnswer
				.accept((reply != null && reply.status() == KeyReply.Status.OK) ? reply.content() : new byte[0]));
		});
	}

	/** Tells an owner that a call of this depth waits for the calls that it has. */
	void promote(MemberUri owner, String key, int depth) {
		CompletableFuture<?> _ = send(owner, key, PROMOTE, new byte[] { (byte) depth });
	}

	private CompletableFuture<KeyReply> send(MemberUri member, String key, String operation, byte[] content) {
		byte[] request = new KeyRequest(key, operation, (int) TIMEOUT.toMillis(), content).encode();
		return this.job.node()
			.messages()
			.request(member, this.job.topic(), request, TIMEOUT)
			.thenApply(KeyReply::decode);
	}

}

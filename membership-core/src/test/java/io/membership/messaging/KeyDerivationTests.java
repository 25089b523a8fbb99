package io.membership.messaging;

import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.Membership;
import io.membership.MembershipCipher;
import io.membership.concurrent.Threads;
import io.membership.node.NodeEngine;
import org.junit.jupiter.api.Test;

import static io.membership.messaging.LoopbackNodes.until;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when a node with Tarantool's cipher derives the key for its connections. A
 * derivation needs the key's monitor, so a test makes it slow by holding that monitor.
 */
class KeyDerivationTests {

	private final EncryptionKey key = EncryptionKey.ofBytes(LoopbackNodes.KEY);

	private final Encryption encryption = Encryption.of(MembershipCipher.AES_256_CBC, this.key);

	@Test
	void nodeThatAllowsMessagesHasItsKeyWhenItHasStarted() {
		try (Membership node = build(this.encryption, true)) {
			assertWaitsForTheKey(node::start, () -> assertThat(NodeEngine.of(node).state().running()).isFalse());
		}
	}

	@Test
	void nodeThatAllowsMessagesDerivesANewKeyBeforeItUsesIt() {
		EncryptionKey former = EncryptionKey.ofBytes(new byte[EncryptionKey.LENGTH]);
		try (Membership node = build(Encryption.of(MembershipCipher.AES_256_CBC, former), true)) {
			node.start();
			assertWaitsForTheKey(() -> node.setEncryption(this.encryption),
					() -> assertThat(node.encryption().keys()).containsExactly(former));
		}
	}

	@Test
	void nodeWithoutMessagesStartsWhileItsKeyIsDerived() {
		try (Membership node = build(this.encryption, false)) {
			synchronized (this.key) {
				CompletableFuture<?> startup = runAsync(node::start);
				until(() -> startup.isDone() && isDeriving());
				assertThat(startup).isCompleted();
			}
		}
	}

	private void assertWaitsForTheKey(Runnable action, Runnable meanwhile) {
		CompletableFuture<?> result;
		synchronized (this.key) {
			result = runAsync(action);
			until(() -> result.isDone() || isDeriving());
			assertThat(threadsThatDerive().map(ThreadInfo::getThreadName)).containsExactly("caller");
			meanwhile.run();
		}
		result.join();
	}

	private static Membership build(Encryption encryption, boolean allowsMessages) {
		return LoopbackNodes.builder().encryption(encryption).allowUnprotectedMessages(allowsMessages).build();
	}

	private static CompletableFuture<?> runAsync(Runnable action) {
		return CompletableFuture.runAsync(action, Threads.threadPerTask("caller"));
	}

	private boolean isDeriving() {
		return threadsThatDerive().findAny().isPresent();
	}

	private Stream<ThreadInfo> threadsThatDerive() {
		return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 1)).filter((thread) -> {
			LockInfo lock = thread.getLockInfo();
			return lock != null && lock.getIdentityHashCode() == System.identityHashCode(this.key)
					&& thread.getStackTrace()[0].getMethodName().equals("toMasterKey");
		});
	}

}

package io.membership.spring.boot.autoconfigure.bus;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import org.jspecify.annotations.Nullable;

/**
 * The state of the {@link ServiceRefreshLock}, as one instance has observed it. Each turn
 * of a rolling refresh has a unique token. Not thread-safe.
 */
final class RefreshLease {

	/** The time for which a lease stays valid after its last renewal. */
	static final Duration DURATION = Duration.ofSeconds(5);

	private static final int MAX_REMEMBERED_RELEASES = 16;

	/** Recently released tokens, because a renewal can arrive after its release. */
	private final Deque<String> released = new ArrayDeque<>();

	private @Nullable String holder;

	private long renewalNanos;

	/** Gives the lease to a token unless another token holds it. */
	boolean tryAcquire(String token, long now) {
		if (this.holder == null || this.holder.equals(token) || now - this.renewalNanos >= DURATION.toNanos()) {
			renew(token, now);
		}
		return isHeldBy(token);
	}

	/** Records that a token holds the lease. */
	void renew(String token, long now) {
		if (!this.released.contains(token)) {
			this.holder = token;
			this.renewalNanos = now;
		}
	}

	void release(String token) {
		if (isHeldBy(token)) {
			this.holder = null;
		}
		this.released.addLast(token);
		if (this.released.size() > MAX_REMEMBERED_RELEASES) {
			this.released.removeFirst();
		}
	}

	boolean isHeldBy(String token) {
		return token.equals(this.holder);
	}

}

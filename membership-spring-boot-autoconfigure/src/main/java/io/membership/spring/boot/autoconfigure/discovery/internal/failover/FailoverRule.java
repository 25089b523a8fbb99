package io.membership.spring.boot.autoconfigure.discovery.internal.failover;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.discovery.internal.calls.ServerAddress;
import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.ConnectFailureClassifier;
import io.membership.spring.boot.autoconfigure.discovery.internal.ejection.InstanceMemberResolver;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceIndex;
import io.membership.spring.boot.autoconfigure.discovery.internal.retry.TimeoutClassifier;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Decides when a waiting call ends, and whether a failed call is repeated. A call ends
 * only while its member is dead, and then in two cases:
 * <ul>
 * <li>It can be repeated on another instance, so ending it loses nothing.</li>
 * <li>The instance's port accepts no connection. A paused process is declared dead too,
 * and so is a host that only the gossip cannot reach, but their kernels still accept
 * connections.</li>
 * </ul>
 * A call is repeated at most once, and never after a response timeout, because an
 * overloaded instance still works on the call. Thread-safe.
 */
public final class FailoverRule {

	/** How long a service gets no repetitions after one has been futile. */
	private static final Duration HOLD = Duration.ofSeconds(10);

	/** When the connection of a second attempt last broke, for each service. */
	private final Map<String, Long> futileRepetitions = new ConcurrentHashMap<>();

	private final Membership membership;

	private final ServiceIndex index;

	private final InstanceMemberResolver members;

	private final Predicate<ServerAddress> isUnreachable;

	private final LongSupplier nanoTime;

	/**
	 * Creates a rule that knows of no failure.
	 * @param isUnreachable tells without blocking whether a port accepts no connection
	 */
	public FailoverRule(Membership membership, ServiceIndex index, InstanceMemberResolver members,
			Predicate<ServerAddress> isUnreachable, LongSupplier nanoTime) {
		this.membership = membership;
		this.index = index;
		this.members = members;
		this.isUnreachable = isUnreachable;
		this.nanoTime = nanoTime;
	}

	/**
	 * Records a call's next attempt, and returns it. Returns {@code null} for an instance
	 * outside the cluster, whose calls are neither ended nor repeated.
	 */
	@Nullable Attempt beginAttempt(FailoverCall call, @Nullable ServiceInstance instance) {
		MemberUri member = (instance != null) ? this.members.resolve(instance) : null;
		Attempt attempt = (instance != null && member != null) ? new Attempt(instance, member) : null;
		call.begin(attempt);
		return attempt;
	}

	/** Returns whether to end an attempt that waits for its response. */
	boolean mustEndRequest(FailoverCall call, Attempt attempt) {
		return isDead(attempt)
				&& ((call.isSafe() && canRepeat(call, attempt)) || this.isUnreachable.test(attempt.address()));
	}

	/** Returns whether to end an attempt whose response has begun. */
	boolean mustEndResponse(Attempt attempt) {
		return isDead(attempt) && this.isUnreachable.test(attempt.address());
	}

	/** A member that has left has closed its port, but may be finishing its calls. */
	private boolean isDead(Attempt attempt) {
		return this.membership.member(attempt.member())
			.filter((member) -> member.status() == MemberStatus.DEAD || member.status() == MemberStatus.NON_DECRYPTABLE)
			.isPresent();
	}

	/**
	 * Returns whether to repeat a call that has failed before its response, and if so
	 * uses up its second attempt.
	 * @param failure what the HTTP client has reported, without Spring's wrapper
	 */
	boolean tryRepeat(FailoverCall call, @Nullable Throwable failure) {
		Attempt attempt = call.attempt();
		if (attempt == null || failure == null) {
			return false;
		}
		boolean isConnectFailure = ConnectFailureClassifier.isConnectFailure(failure);
		boolean isGone = isConnectFailure || failure instanceof InstanceLostException;
		boolean isBroken = !isGone && failure instanceof IOException && !TimeoutClassifier.isResponseTimeout(failure);
		if (isBroken && call.isRepeated()) {
			// The fault is not that of one instance. Without the hold, each attempt of
			// the application's own retries would reach the service twice.
			this.futileRepetitions.put(attempt.service(), this.nanoTime.getAsLong());
		}
		// A failed connection alone proves nothing, because the client may have sent the
		// request and then followed a redirect
		boolean isHarmless = call.isSafe() ? (isGone || isBroken) : (isConnectFailure && !call.mayHaveBeenSent());
		if (!isHarmless || !canRepeat(call, attempt)) {
			return false;
		}
		call.repeat();
		return true;
	}

	private boolean canRepeat(FailoverCall call, Attempt attempt) {
		Long futile = this.futileRepetitions.get(attempt.service());
		return call.hasAttemptLeft() && (futile == null || this.nanoTime.getAsLong() - futile >= HOLD.toNanos())
				&& this.index.instances(attempt.service())
					.stream()
					.anyMatch((other) -> !ServerAddress.of(other).equals(attempt.address()));
	}

}

package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Membership;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Tracks the service instances that are temporarily ejected from load balancing because
 * this application could not connect to them.
 * <p>
 * When an ejection expires, one trial call goes to the instance. Each further ejection
 * lasts twice as long, up to a maximum. The backoff is reset when a call succeeds, when
 * the instance changes its service description, or when its member restarts or refutes a
 * suspicion. Thread-safe.
 */
final class EjectedInstances {

	static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

	static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	private final Map<ServiceInstance, Pause> pauses = new ConcurrentHashMap<>();

	private final Membership membership;

	private final InstanceMemberResolver memberResolver;

	private final LongSupplier nanoTime;

	/**
	 * Creates a tracker with no ejected instances.
	 * @param membership provides the boot ID and incarnation of each member
	 * @param memberResolver finds the member of an instance
	 * @param nanoTime the monotonic clock
	 */
	EjectedInstances(Membership membership, InstanceMemberResolver memberResolver, LongSupplier nanoTime) {
		this.membership = membership;
		this.memberResolver = memberResolver;
		this.nanoTime = nanoTime;
	}

	/** Returns whether the instance is currently ejected. */
	boolean contains(ServiceInstance instance) {
		Pause pause = this.pauses.get(instance);
		return pause != null && !pause.isOver(this.nanoTime.getAsLong())
				&& pause.identity().isStill(identity(instance));
	}

	/**
	 * Records a failed connection attempt.
	 * @param instance the instance that was called
	 * @return the duration of the new ejection, or {@code null} if the instance is
	 * already ejected
	 */
	@Nullable Duration failed(ServiceInstance instance) {
		long now = this.nanoTime.getAsLong();
		this.pauses.values().removeIf((pause) -> pause.isForgotten(now));
		Identity identity = identity(instance);
		Pause last = this.pauses.get(instance);
		if (last != null && last.identity().isStill(identity)) {
			return last.isOver(now) ? begin(instance, last, last.next(now)) : null;
		}
		return begin(instance, last, new Pause(identity, FIRST_PAUSE, now));
	}

	/**
	 * Records the start of a call. If it is the trial call after an ejection, this method
	 * ejects the instance again, so that other calls avoid the instance until the trial
	 * succeeds.
	 * @param instance the instance that is being called
	 * @return the duration of the new ejection, or {@code null} if this is not a trial
	 * call
	 */
	@Nullable Duration called(ServiceInstance instance) {
		Pause last = this.pauses.get(instance);
		long now = this.nanoTime.getAsLong();
		return (last != null && last.isOver(now) && last.identity().isStill(identity(instance)))
				? begin(instance, last, last.next(now)) : null;
	}

	/**
	 * Records a successful call and ends any ejection.
	 * @param instance the instance that was called
	 * @return whether the instance had been ejected
	 */
	boolean reached(ServiceInstance instance) {
		return this.pauses.remove(instance) != null;
	}

	/**
	 * Starts an ejection atomically, so that only one of several concurrent calls starts
	 * it.
	 */
	private @Nullable Duration begin(ServiceInstance instance, @Nullable Pause last, Pause next) {
		boolean begun = (last != null) ? this.pauses.replace(instance, last, next)
				: this.pauses.putIfAbsent(instance, next) == null;
		return begun ? next.length() : null;
	}

	private Identity identity(ServiceInstance instance) {
		MemberUri uri = Objects.requireNonNull(this.memberResolver.resolve(instance));
		return this.membership.member(uri).map(Identity::of).orElse(Identity.UNKNOWN);
	}

	/**
	 * The member attributes that change when a member restarts or refutes a suspicion.
	 */
	private record Identity(long incarnation, @Nullable Long bootId, Map<String, @Nullable Object> payload) {

		static final Identity UNKNOWN = new Identity(0, null, Map.of());

		static Identity of(Member member) {
			return new Identity(member.incarnation(), member.bootId(), member.payload());
		}

		/**
		 * Returns whether the member has neither restarted nor refuted a suspicion. A
		 * payload change also raises the incarnation, so a new incarnation with a new
		 * payload is accepted. The boot ID may arrive later than the other attributes.
		 */
		boolean isStill(Identity now) {
			if (this.bootId == null) {
				return this.incarnation == now.incarnation && this.payload.equals(now.payload);
			}
			return equals(now) || (this.bootId.equals(now.bootId) && !this.payload.equals(now.payload));
		}

	}

	/** One ejection: the affected process, the duration and the start time. */
	private record Pause(Identity identity, Duration length, long since) {

		boolean isOver(long now) {
			return now - this.since >= this.length.toNanos();
		}

		boolean isForgotten(long now) {
			return now - this.since >= this.length.plus(LONGEST_PAUSE).toNanos();
		}

		Pause next(long now) {
			Duration twice = this.length.multipliedBy(2);
			return new Pause(this.identity, (twice.compareTo(LONGEST_PAUSE) < 0) ? twice : LONGEST_PAUSE, now);
		}

	}

}

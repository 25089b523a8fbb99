package io.membership.spring.boot.autoconfigure.internal.discovery.loadbalancer;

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
 * When an ejection expires, the instance receives one trial call. If the trial call
 * fails, the instance stays ejected for twice as long as before, up to a maximum.
 * <p>
 * The ejection ends early, and the backoff is reset, in four cases: a call succeeds, the
 * instance changes its service description, the instance's member restarts, or that
 * member refutes a suspicion. Thread-safe.
 */
public final class EjectedInstanceTracker {

	static final Duration INITIAL_EJECTION_TIME = Duration.ofSeconds(1);

	static final Duration MAX_EJECTION_TIME = Duration.ofSeconds(30);

	private final Map<ServiceInstance, Ejection> ejections = new ConcurrentHashMap<>();

	private final Membership membership;

	private final InstanceMemberResolver memberResolver;

	private final LongSupplier nanoTime;

	/**
	 * Creates a tracker with no ejected instances.
	 * @param membership provides the member data from which restarts and refutations are
	 * detected
	 * @param memberResolver finds the member of an instance
	 * @param nanoTime the monotonic clock
	 */
	public EjectedInstanceTracker(Membership membership, InstanceMemberResolver memberResolver, LongSupplier nanoTime) {
		this.membership = membership;
		this.memberResolver = memberResolver;
		this.nanoTime = nanoTime;
	}

	/** Returns whether the instance is currently ejected. */
	boolean isEjected(ServiceInstance instance) {
		Ejection ejection = this.ejections.get(instance);
		return ejection != null && !ejection.isExpired(this.nanoTime.getAsLong())
				&& ejection.identity().isSameProcess(identity(instance));
	}

	/**
	 * Records a failed connection attempt.
	 * @param instance the instance that was called
	 * @return the duration of the new ejection, or {@code null} if the instance is
	 * already ejected
	 */
	@Nullable Duration recordFailure(ServiceInstance instance) {
		long now = this.nanoTime.getAsLong();
		this.ejections.values().removeIf((ejection) -> ejection.isStale(now));
		ProcessIdentity identity = identity(instance);
		Ejection previous = this.ejections.get(instance);
		if (previous != null && previous.identity().isSameProcess(identity)) {
			return previous.isExpired(now) ? tryEject(instance, previous, previous.next(now)) : null;
		}
		return tryEject(instance, previous, new Ejection(identity, INITIAL_EJECTION_TIME, now));
	}

	/**
	 * Records the start of a call. The first call after an ejection has expired is a
	 * trial call. For a trial call, this method ejects the instance again, so that other
	 * calls avoid the instance until the trial succeeds.
	 * @param instance the instance that is being called
	 * @return the duration of the new ejection, or {@code null} if this is not a trial
	 * call
	 */
	@Nullable Duration recordCallStart(ServiceInstance instance) {
		Ejection previous = this.ejections.get(instance);
		long now = this.nanoTime.getAsLong();
		return (previous != null && previous.isExpired(now) && previous.identity().isSameProcess(identity(instance)))
				? tryEject(instance, previous, previous.next(now)) : null;
	}

	/**
	 * Records a successful call and ends any ejection.
	 * @param instance the instance that was called
	 * @return whether the instance had been ejected
	 */
	boolean recordSuccess(ServiceInstance instance) {
		return this.ejections.remove(instance) != null;
	}

	/**
	 * Starts an ejection and returns its duration. Returns {@code null} if another thread
	 * has changed the instance's ejection in the meantime.
	 */
	private @Nullable Duration tryEject(ServiceInstance instance, @Nullable Ejection previous, Ejection next) {
		boolean started = (previous != null) ? this.ejections.replace(instance, previous, next)
				: this.ejections.putIfAbsent(instance, next) == null;
		return started ? next.duration() : null;
	}

	private ProcessIdentity identity(ServiceInstance instance) {
		MemberUri uri = Objects.requireNonNull(this.memberResolver.resolve(instance));
		return this.membership.member(uri).map(ProcessIdentity::of).orElse(ProcessIdentity.UNKNOWN);
	}

	/**
	 * The member attributes that reveal whether a member has restarted or refuted a
	 * suspicion. The boot ID is a number that changes with each start of the member.
	 */
	private record ProcessIdentity(long incarnation, @Nullable Long bootId, Map<String, @Nullable Object> payload) {

		static final ProcessIdentity UNKNOWN = new ProcessIdentity(0, null, Map.of());

		static ProcessIdentity of(Member member) {
			return new ProcessIdentity(member.incarnation(), member.bootId(), member.payload());
		}

		/**
		 * Returns {@code true} if the member has neither restarted nor refuted a
		 * suspicion since this identity was recorded.
		 * <p>
		 * A new boot ID means a restart. A new incarnation with the same payload means a
		 * refutation. A new incarnation with a new payload counts as neither, because
		 * every ordinary payload update raises the incarnation.
		 * <p>
		 * If no boot ID was recorded, a payload update cannot be distinguished from a
		 * restart. In that case, this method returns {@code false} if the incarnation or
		 * the payload has changed.
		 */
		boolean isSameProcess(ProcessIdentity current) {
			if (this.bootId == null) {
				return this.incarnation == current.incarnation && this.payload.equals(current.payload);
			}
			return equals(current) || (this.bootId.equals(current.bootId) && !this.payload.equals(current.payload));
		}

	}

	/** One ejection: the affected process, the duration and the start time. */
	private record Ejection(ProcessIdentity identity, Duration duration, long startNanos) {

		boolean isExpired(long now) {
			return now - this.startNanos >= this.duration.toNanos();
		}

		boolean isStale(long now) {
			return now - this.startNanos >= this.duration.plus(MAX_EJECTION_TIME).toNanos();
		}

		Ejection next(long now) {
			Duration doubled = this.duration.multipliedBy(2);
			return new Ejection(this.identity, (doubled.compareTo(MAX_EJECTION_TIME) < 0) ? doubled : MAX_EJECTION_TIME,
					now);
		}

	}

}

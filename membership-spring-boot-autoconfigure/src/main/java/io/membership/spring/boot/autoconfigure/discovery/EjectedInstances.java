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
 * Instances that this application failed to reach, and that it does not call for a while.
 * When the pause is over one call tries the instance, and each further pause is twice as
 * long. All is forgotten once a call succeeds, or the instance says something else about
 * itself, or its member is another process. Thread-safe.
 */
final class EjectedInstances {

	static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

	static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	private final Map<ServiceInstance, Pause> pauses = new ConcurrentHashMap<>();

	private final Membership membership;

	private final InstanceMemberResolver memberResolver;

	private final LongSupplier nanoTime;

	/**
	 * Creates an empty collection.
	 * @param membership who knows which process a member is
	 * @param nanoTime the time
	 */
	EjectedInstances(Membership membership, InstanceMemberResolver memberResolver, LongSupplier nanoTime) {
		this.membership = membership;
		this.memberResolver = memberResolver;
		this.nanoTime = nanoTime;
	}

	/** Whether an instance is not to be called now. */
	boolean contains(ServiceInstance instance) {
		Pause pause = this.pauses.get(instance);
		return pause != null && !pause.isOver(this.nanoTime.getAsLong())
				&& pause.identity().isStill(identity(instance));
	}

	/**
	 * Notes that an instance was not reached.
	 * @param instance the instance
	 * @return for how long it is not called from now on, or {@code null} if that is no
	 * news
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
	 * Notes that a call goes to an instance. If it is the one that tries the instance
	 * again, others are not to follow before it is known how that ends.
	 * @param instance the instance
	 * @return for how long it is not called from now on, or {@code null} if nothing
	 * changes
	 */
	@Nullable Duration called(ServiceInstance instance) {
		Pause last = this.pauses.get(instance);
		long now = this.nanoTime.getAsLong();
		return (last != null && last.isOver(now) && last.identity().isStill(identity(instance)))
				? begin(instance, last, last.next(now)) : null;
	}

	/**
	 * Notes that an instance was reached.
	 * @param instance the instance
	 * @return whether that is news
	 */
	boolean reached(ServiceInstance instance) {
		return this.pauses.remove(instance) != null;
	}

	/** Of several calls at the same time only one begins a pause. */
	private @Nullable Duration begin(ServiceInstance instance, @Nullable Pause last, Pause next) {
		boolean begun = (last != null) ? this.pauses.replace(instance, last, next)
				: this.pauses.putIfAbsent(instance, next) == null;
		return begun ? next.length() : null;
	}

	private Identity identity(ServiceInstance instance) {
		MemberUri uri = Objects.requireNonNull(this.memberResolver.resolve(instance));
		return this.membership.member(uri).map(Identity::of).orElse(Identity.UNKNOWN);
	}

	/** What a restarted member has anew, and one that refuted a suspicion. */
	private record Identity(long incarnation, @Nullable Long bootId, Map<String, @Nullable Object> payload) {

		static final Identity UNKNOWN = new Identity(0, null, Map.of());

		static Identity of(Member member) {
			return new Identity(member.incarnation(), member.bootId(), member.payload());
		}

		/**
		 * Another payload is another incarnation, too, of the same process. A boot id may
		 * be heard later than the rest.
		 */
		boolean isStill(Identity now) {
			if (this.bootId == null) {
				return this.incarnation == now.incarnation && this.payload.equals(now.payload);
			}
			return equals(now) || (this.bootId.equals(now.bootId) && !this.payload.equals(now.payload));
		}

	}

	/** For how long a process is not called, and since when. */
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

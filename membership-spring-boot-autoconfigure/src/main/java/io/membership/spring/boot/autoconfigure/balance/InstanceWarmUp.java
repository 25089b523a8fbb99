package io.membership.spring.boot.autoconfigure.balance;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.membership.InvalidPayloadException;
import io.membership.Member;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceDescription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;

/**
 * Implements slow start for new service instances. A new instance receives only a
 * fraction of its full load. This fraction is called the warm-up factor, and it grows
 * with the instance's age.
 * <p>
 * This class computes the factors of other instances. It also publishes the time at which
 * this instance became ready.
 * <p>
 * An instance's age counts from its published ready time. If there is no ready time, the
 * age counts from the start of its process. If neither time is published, the instance
 * receives its full load. Thread-safe.
 */
final class InstanceWarmUp implements ApplicationListener<ApplicationReadyEvent> {

	/**
	 * Key of the payload entry, which lists the format version and the ready time in
	 * epoch milliseconds.
	 */
	static final String PAYLOAD_KEY = "discovery-ready";

	private static final Long VERSION = 1L;

	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.balance.WarmUp");

	/**
	 * The smallest fraction of its full load that a new instance receives. It is above
	 * zero because an instance needs some calls to warm up.
	 */
	private static final double MIN_FACTOR = 0.1;

	private static final int MAX_CONCURRENT_PROBES = 16;

	private final long durationMillis;

	private final Membership membership;

	private final LongSupplier wallMicros;

	private final Set<MemberUri> pendingProbes = ConcurrentHashMap.newKeySet();

	private volatile boolean readyTimePublished;

	InstanceWarmUp(@Nullable Duration duration, Membership membership, LongSupplier wallMicros) {
		if (duration != null && !duration.isZero()
				&& (duration.toSeconds() < 1 || duration.compareTo(Duration.ofDays(1)) > 0)) {
			throw new InvalidMembershipPropertyException("membership.discovery.warm-up", duration,
					"The warm-up must be between one second and one day.",
					"Set a duration in this range, with a unit, as in 30s. Or remove the property.");
		}
		this.durationMillis = (duration != null) ? duration.toMillis() : 0;
		this.membership = membership;
		this.wallMicros = wallMicros;
	}

	boolean isEnabled() {
		return this.durationMillis > 0;
	}

	/**
	 * Returns how long a warming instance takes to gain one more percent of its full
	 * load.
	 */
	long stepNanos() {
		return isEnabled() ? TimeUnit.MILLISECONDS.toNanos(this.durationMillis) / 100 : Long.MAX_VALUE;
	}

	/**
	 * Returns the current warm-up factor of each instance. If all instances are still
	 * warming up, every factor is 1, because there is no warm instance to which load
	 * could be shifted.
	 */
	double[] factors(List<WeightedInstance> candidates) {
		double[] factors = candidates.stream().map(WeightedInstance::member).mapToDouble(this::factor).toArray();
		if (Arrays.stream(factors).allMatch((value) -> value < 1)) {
			Arrays.fill(factors, 1);
		}
		return factors;
	}

	private double factor(@Nullable Member member) {
		Instant warmUpStart = (isEnabled() && member != null) ? warmUpStart(member) : null;
		if (member == null || warmUpStart == null) {
			return 1;
		}
		double age = ((double) memberTimeMillis(member) - warmUpStart.toEpochMilli()) / this.durationMillis;
		// The age is a fraction of the warm-up duration. An age of -1 or less means that
		// the start time is far in the future, so the member's clock was set back. Give
		// such an instance its full load. Otherwise the instance would receive few calls
		// for a long time.
		return (Math.abs(age) >= 1) ? 1 : Math.max(MIN_FACTOR, age);
	}

	private static @Nullable Instant warmUpStart(Member member) {
		if (member.payload().get(PAYLOAD_KEY) instanceof List<?> entry && entry.size() == 2
				&& VERSION.equals(entry.get(0)) && entry.get(1) instanceof Long ready) {
			return Instant.ofEpochMilli(ready);
		}

		return ServiceDescription.startTimeOf(member);
	}

	/**
	 * Returns the current time on a member's clock.
	 * <p>
	 * If the offset between the member's clock and the local clock is unknown, this
	 * method returns the local time. It also starts an extra probe to measure the offset.
	 * A regular SWIM probe would measure the offset too. In a large cluster, however, the
	 * next regular probe of the member may come only after the warm-up has ended.
	 */
	private long memberTimeMillis(Member member) {
		Duration clockOffset = member.clockDelta();
		MemberUri uri = member.uri();
		if (clockOffset == null && !uri.equals(this.membership.myself().uri())
				&& this.pendingProbes.size() < MAX_CONCURRENT_PROBES && this.pendingProbes.add(uri)) {
			Future<?> unused = this.membership.probeUri(uri).thenRun(() -> this.pendingProbes.remove(uri));
		}
		return nowMillis() + ((clockOffset != null) ? clockOffset.toMillis() : 0);
	}

	private long nowMillis() {
		return TimeUnit.MICROSECONDS.toMillis(this.wallMicros.getAsLong());
	}

	/**
	 * Publishes the ready time, just before the instance starts to accept traffic. The
	 * event is ignored if the HTTP port is not known yet. In that case the web server may
	 * belong to a child context, which starts later and publishes its own ready event.
	 */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		ServiceDescription description = (isEnabled() && !this.readyTimePublished)
				? ServiceDescription.of(this.membership.myself()) : null;
		if (description != null && description.port() != null) {
			this.readyTimePublished = true;
			try {
				this.membership.setPayload(PAYLOAD_KEY, List.of(VERSION, nowMillis()));
			}
			catch (InvalidPayloadException ex) {
				logger.warn("This instance's metadata ('membership.payload') is too full to announce when warm-up "
						+ "began. The instance may receive full traffic before it has warmed up. Remove entries "
						+ "from 'membership.payload', or raise 'membership.max-packet-size' on all members. "
						+ "Cause: {}", ex.getMessage());
			}
		}
	}

}

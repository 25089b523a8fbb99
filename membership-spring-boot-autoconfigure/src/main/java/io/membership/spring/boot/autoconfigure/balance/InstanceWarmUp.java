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
 * Computes the warm-up factor (slow start) that reduces the load on a new instance, and
 * publishes this instance's ready time.
 * <p>
 * An instance's age counts from its published ready time, or else from the start of its
 * process. An instance that publishes neither gets its full load. Thread-safe.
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
					"It must be between one second and one day.", "Add a unit, as in 30s, or remove the property.");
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
	 * Returns the fraction of its full load that each instance should receive now. If all
	 * instances are warming up, no warm instance can take the remaining load, so all
	 * factors are 1.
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
		// A start time far in the future means that the member's clock was set back.
		// Treat the instance as warm, or it would receive few calls for a long time.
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
	 * Returns the current time on a member's clock. If the offset between the clocks is
	 * unknown, this method probes the member to measure the offset. Waiting for the
	 * regular SWIM probe is not enough: in a large cluster, the warm-up could be over by
	 * then.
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
				logger
					.warn("The ready time does not fit in the payload, so callers measure this instance's warm-up from"
							+ " the start of its process. Shorten the payload, or raise 'membership.max-packet-size'"
							+ " on all members: {}", ex.getMessage());
			}
		}
	}

}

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
final class WarmUp implements ApplicationListener<ApplicationReadyEvent> {

	/**
	 * Key of the payload entry, which lists the format version and the ready time in
	 * epoch milliseconds.
	 */
	static final String PAYLOAD_KEY = "discovery-ready";

	private static final Long VERSION = 1L;

	private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

	/** The minimum factor. An instance needs some calls to warm up. */
	private static final double LEAST = 0.1;

	private static final int PROBES_AT_ONCE = 16;

	private final long millis;

	private final Membership membership;

	private final LongSupplier wallMicros;

	private final Set<MemberUri> probed = ConcurrentHashMap.newKeySet();

	private volatile boolean serving;

	WarmUp(@Nullable Duration time, Membership membership, LongSupplier wallMicros) {
		if (time != null && !time.isZero() && (time.toSeconds() < 1 || time.compareTo(Duration.ofDays(1)) > 0)) {
			throw new InvalidMembershipPropertyException("membership.discovery.warm-up", time,
					"It must be between one second and one day.", "Add a unit, as in 30s, or remove the property.");
		}
		this.millis = (time != null) ? time.toMillis() : 0;
		this.membership = membership;
		this.wallMicros = wallMicros;
	}

	boolean isOn() {
		return this.millis > 0;
	}

	/** Returns the time in which a new instance gains one percent of its load. */
	long stepNanos() {
		return isOn() ? TimeUnit.MILLISECONDS.toNanos(this.millis) / 100 : Long.MAX_VALUE;
	}

	/**
	 * Returns the current warm-up factor of each instance. If all instances are warming
	 * up, none can relieve the others, so all factors are 1.
	 */
	double[] of(List<Callee> callees) {
		double[] warmth = callees.stream().map(Callee::member).mapToDouble(this::warmth).toArray();
		if (Arrays.stream(warmth).allMatch((part) -> part < 1)) {
			Arrays.fill(warmth, 1);
		}
		return warmth;
	}

	private double warmth(@Nullable Member member) {
		Instant since = (isOn() && member != null) ? since(member) : null;
		if (member == null || since == null) {
			return 1;
		}
		double age = ((double) clockOf(member) - since.toEpochMilli()) / this.millis;
		// A time far in the future means that the member's clock was set back, which must
		// not starve the instance
		return (Math.abs(age) >= 1) ? 1 : Math.max(LEAST, age);
	}

	private static @Nullable Instant since(Member member) {
		if (member.payload().get(PAYLOAD_KEY) instanceof List<?> entry && entry.size() == 2
				&& VERSION.equals(entry.get(0)) && entry.get(1) instanceof Long ready) {
			return Instant.ofEpochMilli(ready);
		}

		return ServiceDescription.startOf(member);
	}

	/**
	 * Returns the current time on a member's clock. If the clock offset is unknown, this
	 * method probes the member to measure it, because in a large cluster the regular
	 * probe would come after the warm-up.
	 */
	private long clockOf(Member member) {
		Duration ahead = member.clockDelta();
		MemberUri uri = member.uri();
		if (ahead == null && !uri.equals(this.membership.myself().uri()) && this.probed.size() < PROBES_AT_ONCE
				&& this.probed.add(uri)) {
			Future<?> unused = this.membership.probeUri(uri).thenRun(() -> this.probed.remove(uri));
		}
		return nowMillis() + ((ahead != null) ? ahead.toMillis() : 0);
	}

	private long nowMillis() {
		return TimeUnit.MICROSECONDS.toMillis(this.wallMicros.getAsLong());
	}

	/**
	 * Publishes the ready time, just before the instance starts to accept traffic. An
	 * event is ignored until a port is known, because the web server may be in a context
	 * that starts later.
	 */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		ServiceDescription own = (isOn() && !this.serving) ? ServiceDescription.of(this.membership.myself()) : null;
		if (own != null && own.port() != null) {
			this.serving = true;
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

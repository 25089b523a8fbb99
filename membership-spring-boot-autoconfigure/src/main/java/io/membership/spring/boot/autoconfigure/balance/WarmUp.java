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
 * How much of its load an instance takes at the age of its process. That counts from when
 * the process was first ready, if it tells that, as this one does; otherwise from its
 * start. One that tells neither is old. Thread-safe.
 */
final class WarmUp implements ApplicationListener<ApplicationReadyEvent> {

	/** The entry of the payload: the version, and milliseconds since 1970. */
	static final String PAYLOAD_KEY = "discovery-ready";

	private static final Long VERSION = 1L;

	private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

	/** Who gets no calls never becomes warm. */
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
					"It is not between a second and a day.", "Give it a unit, as in 30s, or remove it.");
		}
		this.millis = (time != null) ? time.toMillis() : 0;
		this.membership = membership;
		this.wallMicros = wallMicros;
	}

	boolean isOn() {
		return this.millis > 0;
	}

	/** Returns the time in which a newcomer gains a hundredth of its load. */
	long stepNanos() {
		return isOn() ? TimeUnit.MILLISECONDS.toNanos(this.millis) / 100 : Long.MAX_VALUE;
	}

	/**
	 * Returns the part of its load that each instance takes now. If all are new nobody
	 * can relieve the others, and all take the whole.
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
		// Far in the future: its clock was set back since, which must not starve it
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
	 * Returns what a member's clock shows. A probe tells that, and in a large mesh its
	 * turn would come after the warm-up.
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
	 * Comes just before the instance is offered. Its web server may be in a later
	 * context.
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
				logger.warn("The warm-up of this instance counts from the start of its process: {}", ex.getMessage());
			}
		}
	}

}

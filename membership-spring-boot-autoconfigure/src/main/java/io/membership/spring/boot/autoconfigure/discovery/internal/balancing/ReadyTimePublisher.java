package io.membership.spring.boot.autoconfigure.discovery.internal.balancing;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.membership.InvalidPayloadException;
import io.membership.Member;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettingsLookup;
import io.membership.spring.boot.autoconfigure.internal.advice.SharedAdvice;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;

/**
 * Publishes the time at which this instance became ready, from which its callers count
 * its {@linkplain InstanceWarmUp warm-up}. The time is published only if this application
 * has a warm-up setting that applies to its own service.
 */
public final class ReadyTimePublisher implements ApplicationListener<ApplicationReadyEvent> {

	/**
	 * Key of the payload entry, which lists the format version and the ready time in
	 * epoch milliseconds.
	 */
	static final String PAYLOAD_KEY = "discovery-ready";

	private static final Long VERSION = 1L;

	private static final Logger logger = LoggerFactory.getLogger(ReadyTimePublisher.class);

	private final ServiceSettingsLookup settings;

	private final Membership membership;

	private final LongSupplier wallMicros;

	private volatile boolean published;

	public ReadyTimePublisher(ServiceSettingsLookup settings, Membership membership, LongSupplier wallMicros) {
		this.settings = settings;
		this.membership = membership;
		this.wallMicros = wallMicros;
	}

	/** Returns the ready time on a member's clock, or {@code null} if it has none. */
	static @Nullable Instant readyTimeOf(Member member) {
		return (member.payload().get(PAYLOAD_KEY) instanceof List<?> entry && entry.size() == 2
				&& VERSION.equals(entry.get(0)) && entry.get(1) instanceof Long ready) ? Instant.ofEpochMilli(ready)
						: null;
	}

	/**
	 * Publishes the ready time, just before the instance starts to accept traffic. The
	 * event is ignored if the HTTP port is not known yet. In that case the web server may
	 * belong to a child context, which starts later and publishes its own ready event.
	 */
	@Override
	public void onApplicationEvent(ApplicationReadyEvent event) {
		if (this.published || !this.settings.anyMatch(ReadyTimePublisher::hasWarmUp)) {
			return;
		}
		ServiceDescription description = ServiceDescription.of(this.membership.myself());
		if (description == null || description.port() == null
				|| !(hasWarmUp(this.settings.defaults()) || hasWarmUp(this.settings.of(description.service())))) {
			return;
		}
		this.published = true;
		try {
			this.membership.setPayload(PAYLOAD_KEY,
					List.of(VERSION, TimeUnit.MICROSECONDS.toMillis(this.wallMicros.getAsLong())));
		}
		catch (InvalidPayloadException ex) {
			logger.warn("This instance's metadata ('membership.payload') is too full to announce when warm-up "
					+ "began. The instance may receive full traffic before it has warmed up. Cause: {}. "
					+ SharedAdvice.SHORTEN_METADATA, ex.getMessage());
		}
	}

	private static boolean hasWarmUp(ServiceSettings settings) {
		return !settings.warmUp().isZero();
	}

}

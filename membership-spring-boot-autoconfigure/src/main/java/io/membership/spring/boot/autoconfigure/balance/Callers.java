package io.membership.spring.boot.autoconfigure.balance;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.membership.InvalidPayloadException;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.Subscription;
import io.membership.message.Hash64;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks, per zone, how many instances of this application call each service. Each
 * instance lists the services that it recently called in its payload.
 * <p>
 * Other applications are not counted because they call at different rates. If each
 * application loads all instances evenly, the total load is even too. The same holds for
 * callers that publish no list and use round robin. Thread-safe.
 */
final class Callers implements MembershipListener, AutoCloseable {

	/**
	 * Key of the payload entry, which lists the format version, the application name, the
	 * zone and the hashed service IDs.
	 */
	static final String PAYLOAD_KEY = "discovery-calls";

	private static final Long VERSION = 1L;

	private static final Logger logger = LoggerFactory.getLogger(Callers.class);

	/**
	 * A service is removed from the payload entry after a whole period without calls.
	 */
	private static final Duration PERIOD = Duration.ofMinutes(1);

	private final Membership membership;

	private final String application;

	private final String zone;

	private final Function<Duration, Executor> later;

	private final Subscription subscription;

	private final Map<MemberUri, Calling> others = new ConcurrentHashMap<>();

	/**
	 * The hashed IDs of the recently called services, mapped to whether they were called
	 * in the current period.
	 */
	private final Map<Long, Boolean> called = new ConcurrentSkipListMap<>();

	/** The hashed service IDs that did not fit in the payload. */
	private volatile Set<Long> untold = Set.of();

	private List<Long> told = List.of();

	Callers(Membership membership, String application, String zone, Function<Duration, Executor> later) {
		this.membership = membership;
		this.application = application;
		this.zone = zone.toLowerCase(Locale.ROOT);
		this.later = later;
		this.subscription = membership.subscribe(this);
		membership.members().keySet().forEach(this::read);
		later.apply(PERIOD).execute(this::endPeriod);
	}

	String zone() {
		return this.zone;
	}

	/**
	 * Returns a 16-bit hash of a service ID. The hash is short because a gateway lists
	 * many services. A collision only causes an idle caller to be counted.
	 */
	static long id(String service) {
		return Hash64.of(service.toLowerCase(Locale.ROOT)) >>> 48;
	}

	/**
	 * Counts the callers of a service by zone, including this instance. Returns an empty
	 * map if this instance could not publish that it calls the service. It must then
	 * spread its calls over all zones, because the other callers do not count it.
	 */
	Map<String, Integer> of(String service) {
		Long id = id(service);
		Map<String, Integer> counts = new TreeMap<>();
		if (!this.untold.contains(id)) {
			counts.put(this.zone, 1);
			this.others.values()
				.stream()
				.filter((other) -> other.services().contains(id))
				.forEach((other) -> counts.merge(other.zone(), 1, Integer::sum));
		}
		return counts;
	}

	/** Records that this application calls a service. Does not block. */
	void calls(String service) {
		if (this.called.put(id(service), true) == null) {
			this.later.apply(Duration.ZERO).execute(this::tell);
		}
	}

	private void endPeriod() {
		this.later.apply(PERIOD).execute(this::endPeriod);
		this.called.keySet().forEach((id) -> this.called.computeIfPresent(id, (same, lately) -> lately ? false : null));
		tell();
	}

	private synchronized void tell() {
		List<Long> services = List.copyOf(this.called.keySet());
		try {
			this.membership.setPayload(PAYLOAD_KEY,
					services.isEmpty() ? null : List.of(VERSION, this.application, this.zone, services));
			this.told = services;
		}
		catch (InvalidPayloadException ex) {
			if (this.untold.isEmpty()) {
				logger.warn(
						"Zone balancing is off for additional services, because their IDs do not fit in the payload."
								+ " Shorten the payload, or raise 'membership.max-packet-size' on all members: {}",
						ex.getMessage());
			}
		}
		this.untold = services.stream().filter((id) -> !this.told.contains(id)).collect(Collectors.toSet());
	}

	@Override
	public boolean isPrompt() {
		return true;
	}

	@Override
	public void onEvent(MembershipEvent event) {
		read(event.member().uri());
		if (event.member().uri().equals(this.membership.myself().uri())) {
			// When this node leaves, no events are published for the other members
			this.others.keySet().forEach(this::read);
		}
	}

	private void read(MemberUri uri) {
		this.others.compute(uri, (same, before) -> this.membership.member(uri).map(this::calling).orElse(null));
	}

	/**
	 * Parses a member's payload entry. Suspected members are counted because they are
	 * usually alive and still calling.
	 */
	private @Nullable Calling calling(Member member) {
		boolean counts = (member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.SUSPECT)
				&& !member.uri().equals(this.membership.myself().uri());
		if (counts && member.payload().get(PAYLOAD_KEY) instanceof List<?> entry && entry.size() == 4
				&& VERSION.equals(entry.get(0)) && this.application.equals(entry.get(1))
				&& entry.get(2) instanceof String place && entry.get(3) instanceof List<?> services) {
			return new Calling(place, services);
		}
		return null;
	}

	@Override
	public void close() {
		this.subscription.close();
	}

	/**
	 * The zone and the hashed service IDs that another instance of this application
	 * publishes.
	 */
	private record Calling(String zone, List<?> services) {
	}

}

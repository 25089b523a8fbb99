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
 * In which zones the instances of this application are that call a service. Each says in
 * its payload what it has called lately. Other applications do not count, because they
 * call at other rates: if each loads all instances evenly, all together do. The same
 * holds for those that say nothing and take turns. Thread-safe.
 */
final class Callers implements MembershipListener, AutoCloseable {

	/** The entry of the payload: version, application, zone, and ids of services. */
	static final String PAYLOAD_KEY = "discovery-calls";

	private static final Long VERSION = 1L;

	private static final Logger logger = LoggerFactory.getLogger(Callers.class);

	/** A service that is not called during one whole period is no longer named. */
	private static final Duration PERIOD = Duration.ofMinutes(1);

	private final Membership membership;

	private final String application;

	private final String zone;

	private final Function<Duration, Executor> later;

	private final Subscription subscription;

	private final Map<MemberUri, Calling> others = new ConcurrentHashMap<>();

	/** The services that are named, and whether they were called in this period. */
	private final Map<Long, Boolean> called = new ConcurrentSkipListMap<>();

	/** Those for which the payload has no room. */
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

	/** Short, because a gateway names many. A collision only counts an idle caller. */
	static long id(String service) {
		return Hash64.of(service.toLowerCase(Locale.ROOT)) >>> 48;
	}

	/**
	 * Counts the callers of a service by zone, this one included. None if the others
	 * cannot count this one, which has to call all zones alike then.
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

	/** Notes that this application calls a service. Does not wait. */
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
				logger.warn("Further services are called in all zones alike: {}", ex.getMessage());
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
			// When this node leaves there are no events of the others
			this.others.keySet().forEach(this::read);
		}
	}

	private void read(MemberUri uri) {
		this.others.compute(uri, (same, before) -> this.membership.member(uri).map(this::calling).orElse(null));
	}

	/** Most suspects live, and go on calling. */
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

	/** What another instance of this application says. */
	private record Calling(String zone, List<?> services) {
	}

}

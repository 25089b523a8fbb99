package io.membership.spring.boot.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Properties that count when the application starts and not later. Says so when they
 * change.
 */
final class RestartProperties {

	private static final Logger logger = LoggerFactory.getLogger(RestartProperties.class);

	private static final String SEEDS = "membership.seeds";

	private static final String ACCEPTED_NAMES = "membership.accept-cluster-names";

	private static final String EVICTED_CACHES = "membership.cache.evict";

	private static final String ROLES = "membership.ownership.roles";

	private static final Set<String> LISTS = Set.of(SEEDS, ACCEPTED_NAMES, EVICTED_CACHES, ROLES);

	static final List<String> NAMES = List.of(ACCEPTED_NAMES, "membership.address", "membership.advertise.host",
			"membership.advertise.interface", "membership.advertise.network", "membership.advertise.port",
			"membership.broadcast.enabled", "membership.broadcast.port", "membership.bus.allow-unprotected",
			"membership.bus.enabled", EVICTED_CACHES, "membership.cluster-name", "membership.dashboard.enabled",
			"membership.dashboard.max-clients", "membership.dashboard.on-management-port", "membership.dashboard.path",
			"membership.dashboard.zone-key", "membership.discovery.enabled", "membership.discovery.include-suspects",
			"membership.discovery.order", "membership.discovery.passive-health-checks", "membership.discovery.register",
			"membership.enabled", "membership.history.size", "membership.jdbc.data-source", "membership.jdbc.enabled",
			"membership.jdbc.initialize-schema", "membership.jdbc.table-name", "membership.lifecycle.phase",
			"membership.ownership.minimum-members", ROLES, "membership.ownership.startup-timeout",
			"membership.ownership.weight", "membership.port", "membership.port-auto-increment",
			"membership.readiness.minimum-members", "membership.readiness.revocable", SEEDS,
			"membership.snapshot-file");

	private final Environment environment;

	private final Map<String, Object> atStart;

	private Map<String, Object> last;

	RestartProperties(Environment environment) {
		this.environment = environment;
		this.atStart = read();
		this.last = this.atStart;
	}

	/**
	 * Warns if they are not what they were when this was called last, nor what they were
	 * at the start.
	 */
	void warnOfChanges() {
		Map<String, Object> now = read();
		Map<String, Object> again = read();
		Set<String> changed = new TreeSet<>();
		boolean news = false;
		for (String name : NAMES) {
			// What is read differently each time is random, and was drawn at the start
			boolean settled = Objects.equals(now.get(name), again.get(name));
			if (settled && !Objects.equals(now.get(name), this.atStart.get(name))) {
				changed.add(name);
				news |= !Objects.equals(now.get(name), this.last.get(name));
			}
		}
		this.last = now;
		if (news) {
			logger.warn("Changed properties take effect when the application is started again: {}", changed);
		}
	}

	private Map<String, Object> read() {
		Binder binder = Binder.get(this.environment);
		Map<String, Object> values = new TreeMap<>();
		for (String name : NAMES) {
			Bindable<?> type = LISTS.contains(name) ? Bindable.listOf(String.class) : Bindable.of(String.class);
			binder.bind(name, type).ifBound((value) -> values.put(name, value));
		}
		return values;
	}

}

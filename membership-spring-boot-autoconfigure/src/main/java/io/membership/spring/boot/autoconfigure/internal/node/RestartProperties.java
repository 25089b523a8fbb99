package io.membership.spring.boot.autoconfigure.internal.node;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.membership.spring.boot.autoconfigure.internal.property.PropertyNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Logs a warning when a refresh changes a property that is read only at startup. These
 * are the properties whose description in the configuration metadata does not end with
 * "Refreshable."
 */
final class RestartProperties {

	/** Keeps the logger name that existing logging configurations use. */
	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.RestartProperties");

	static final Map<String, Bindable<?>> ALL = PropertyNames.ofMetadata().startOnly();

	private final Environment environment;

	private final Map<String, Object> atStart;

	private Map<String, Object> last;

	RestartProperties(Environment environment) {
		this.environment = environment;
		this.atStart = read();
		this.last = this.atStart;
	}

	/**
	 * Logs a warning if a property differs both from its startup value and from its value
	 * at the previous call.
	 */
	void warnOfChanges() {
		Map<String, Object> now = read();
		Map<String, Object> again = read();
		Set<String> changed = new TreeSet<>();
		boolean news = false;
		for (String name : ALL.keySet()) {
			// A value that differs between two reads is random, such as ${random.int},
			// and does not count as a change
			boolean settled = Objects.equals(now.get(name), again.get(name));
			if (settled && !Objects.equals(now.get(name), this.atStart.get(name))) {
				changed.add(name);
				news |= !Objects.equals(now.get(name), this.last.get(name));
			}
		}
		this.last = now;
		if (news) {
			logger.warn("These changed properties take effect only after a restart: {}", changed);
		}
	}

	private Map<String, Object> read() {
		Binder binder = Binder.get(this.environment);
		Map<String, Object> values = new TreeMap<>();
		ALL.forEach((name, type) -> binder.bind(name, type).ifBound((value) -> values.put(name, value)));
		return values;
	}

}

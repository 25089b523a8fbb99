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
 * Properties that count when the application starts and not later: all whose description
 * in the metadata does not end with "Refreshable." Says so when they change.
 */
final class RestartProperties {

	/** By the name that users know. */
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
	 * Warns if they are not what they were when this was called last, nor what they were
	 * at the start.
	 */
	void warnOfChanges() {
		Map<String, Object> now = read();
		Map<String, Object> again = read();
		Set<String> changed = new TreeSet<>();
		boolean news = false;
		for (String name : ALL.keySet()) {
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
		ALL.forEach((name, type) -> binder.bind(name, type).ifBound((value) -> values.put(name, value)));
		return values;
	}

}

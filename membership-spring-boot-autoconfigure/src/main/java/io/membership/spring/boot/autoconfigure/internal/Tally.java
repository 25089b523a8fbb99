package io.membership.spring.boot.autoconfigure.internal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Something that is counted, where the application has Micrometer. A configuration whose
 * beans count imports {@link Counting}.
 *
 * @param name the name of the meter
 * @param description what it counts
 * @param tags the names of its tags
 */
public record Tally(String name, String description, List<String> tags) {

	public Tally(String name, String description, String... tags) {
		this(name, description, List.of(tags));
	}

	/**
	 * Counts one.
	 * @param beans those of whoever counts; not its context, which refuses once it is
	 * closed
	 * @param values one for each tag
	 */
	public void count(BeanFactory beans, String... values) {
		beans.getBeanProvider(Sink.class).forEach((sink) -> sink.count(this, values));
	}

	/** Keeps the classes of Micrometer from those who count. */
	interface Sink {

		void count(Tally tally, String... values);

	}

	/** Where there is somebody to count for. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterRegistry.class)
	public static final class Counting {

		@Bean("membership.tallyMeters")
		@ConditionalOnMissingBean
		Meters membershipTallyMeters() {
			return new Meters();
		}

	}

	/** Counts in the registries of the application. */

	public static final class Meters implements Sink, MeterBinder {

		private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();

		/** Describes the counter that has a value for each tag. */
		public static Counter.Builder counter(Tally tally, String... values) {
			Counter.Builder counter = Counter.builder(tally.name()).description(tally.description());
			for (int i = 0; i < values.length; i++) {
				counter.tag(tally.tags().get(i), values[i]);
			}
			return counter;
		}

		@Override
		public void bindTo(MeterRegistry registry) {
			this.registries.add(registry);
		}

		@Override
		public void count(Tally tally, String... values) {
			this.registries.forEach((registry) -> counter(tally, values).register(registry).increment());
		}

	}

}

package io.membership.spring.boot.autoconfigure.internal;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/**
 * Defines a counter that is recorded only if Micrometer is on the class path. A
 * configuration class whose beans use such a counter must import
 * {@link MicrometerConfiguration}.
 *
 * @param name the meter name
 * @param description the meter description
 * @param tags the tag keys
 */
public record CounterDefinition(String name, String description, List<String> tags) {

	public CounterDefinition(String name, String description, String... tags) {
		this(name, description, List.of(tags));
	}

	/**
	 * Increments the counter.
	 * @param beans the caller's bean factory; do not pass the application context,
	 * because a closed context rejects bean lookups
	 * @param tagValues one value for each tag key
	 */
	public void increment(BeanFactory beans, String... tagValues) {
		add(beans, 1, tagValues);
	}

	/** Works like {@link #increment}, but adds the given amount. */
	public void add(BeanFactory beans, long amount, String... tagValues) {
		try {
			beans.getBeanProvider(Sink.class).forEach((sink) -> sink.add(this, amount, tagValues));
		}
		catch (BeanCreationNotAllowedException ex) {
			// The startup has failed before the meters existed, so nothing would publish
			// them
		}
	}

	/**
	 * Receives increments, so that the counting code does not depend on Micrometer's
	 * classes.
	 */
	interface Sink {

		void add(CounterDefinition definition, long amount, String... tagValues);

	}

	/** Registers the Micrometer sink if Micrometer is on the class path. */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(MeterRegistry.class)
	public static final class MicrometerConfiguration {

		@Bean("membership.tallyMeters")
		@ConditionalOnMissingBean
		@Lazy(false)
		MicrometerSink membershipTallyMeters() {
			return new MicrometerSink();
		}

	}

	/** Records increments in the application's meter registries. */

	public static final class MicrometerSink implements Sink, MeterBinder {

		private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();

		/** Returns a builder for the counter with the given tag values. */
		public static Counter.Builder counter(CounterDefinition definition, String... tagValues) {
			Counter.Builder counter = Counter.builder(definition.name()).description(definition.description());
			for (int i = 0; i < tagValues.length; i++) {
				counter.tag(definition.tags().get(i), tagValues[i]);
			}
			return counter;
		}

		@Override
		public void bindTo(MeterRegistry registry) {
			this.registries.add(registry);
		}

		@Override
		public void add(CounterDefinition definition, long amount, String... tagValues) {
			this.registries
				.forEach((registry) -> counter(definition, tagValues).register(registry).increment((double) amount));
		}

	}

}

package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.time.Duration;

import io.membership.spring.boot.autoconfigure.internal.CurrentTransaction;
import io.membership.support.LogThrottle;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tells whether the application may still be preloading its caches, as runners and
 * {@code ApplicationReadyEvent} listeners do. Thread-safe.
 */
public final class CacheWarmUp implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

	/** An application with an endless runner never becomes ready. */
	private static final Duration MAX_WARM_UP = Duration.ofMinutes(5);

	private final LogThrottle.OncePerKey<String> incompleteWarmUpLog = LogThrottle
		.oncePerKey(LoggerFactory.getLogger(CacheWarmUp.class));

	private final ConfigurableApplicationContext context;

	private volatile boolean hasStarted;

	public CacheWarmUp(ConfigurableApplicationContext context) {
		this.context = context;
	}

	/** Only a context that {@code SpringApplication} has started has runners. */
	boolean isActive() {
		return !this.hasStarted && !this.context.isClosed()
				&& (!this.context.isRunning() || (this.context.containsLocalBean("springApplicationArguments")
						&& System.currentTimeMillis() - this.context.getStartupDate() < MAX_WARM_UP.toMillis()));
	}

	void onValueRejected(String cache) {
		if (isActive()) {
			this.incompleteWarmUpLog.log(cache, Level.INFO,
					"The warm-up of a cache omits values that may be older than an eviction: cache={}. They are "
							+ "loaded at their next use.",
					cache);
		}
	}

	@Override
	public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
		if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
			this.hasStarted = true;
		}
	}

	/** Returns whether the caller's puts change data, instead of preloading it. */
	boolean isCallerWriting() {
		return this.hasStarted && CurrentTransaction.isWritable();
	}

}

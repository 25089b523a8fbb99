package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.time.Duration;
import java.util.function.BiConsumer;

import org.springframework.context.ConfigurableApplicationContext;

/** Creates the sending classes of one instance without an auto-configuration. */
public final class TestDecorators {

	private TestDecorators() {
	}

	/** Creates a decorator whose timer never fires. */
	public static CacheDecorator create(EvictionSink sink, NonBlockingCacheEvictor evictor, RecentEvictions recent,
			CacheMeters meters, ConfigurableApplicationContext context) {
		return create(sink, evictor, recent, meters, context, (delay, task) -> {
		});
	}

	public static CacheDecorator create(EvictionSink sink, NonBlockingCacheEvictor evictor, RecentEvictions recent,
			CacheMeters meters, ConfigurableApplicationContext context, BiConsumer<Duration, Runnable> scheduler) {
		CacheWarmUp warmUp = new CacheWarmUp(context);
		KnownCaches known = new KnownCaches(recent, warmUp);
		return new CacheDecorator(known, warmUp, evictor, new LocalEvictions(known, evictor),
				new CacheEvictionCoordinator(sink, scheduler), meters);
	}

}

package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.membership.spring.boot.autoconfigure.cache.internal.local.NonBlockingCacheEvictor.EvictionTarget;
import io.membership.spring.boot.autoconfigure.cache.internal.replication.Eviction;
import io.membership.spring.boot.autoconfigure.cache.internal.replication.ReceivingInstance;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.NoOpCache;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the rules of a {@link CacheDecorator} and its parts that need no transaction. */
class CacheDecoratorTests {

	private final ReceivingInstance instance = new ReceivingInstance();

	private final CacheDecorator decorator = this.instance.decorator;

	@Test
	void warmUpLastsWhileTheRunnersRun() {
		assertThat(this.decorator.warmUp().isActive()).isFalse();
		this.instance.beginWarmUp();
		this.decorator.warmUp()
			.onApplicationEvent(new AvailabilityChangeEvent<>(this, ReadinessState.REFUSING_TRAFFIC));
		assertThat(this.decorator.warmUp().isActive()).isTrue();
		this.decorator.warmUp()
			.onApplicationEvent(new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
		assertThat(this.decorator.warmUp().isActive()).isFalse();
	}

	@Test
	void closedContextDoesNotWarmUp() {
		this.instance.context.close();
		assertThat(this.decorator.warmUp().isActive()).isFalse();
	}

	@Test
	void evictionIsNotIgnoredIfAWarmUpHasJustObtainedItsCache() {
		this.instance.beginWarmUp();
		this.instance.cache("renamed");
		assertThat(this.decorator.known().ignore("renamed")).isFalse();
	}

	@Test
	void renamedCacheIsCountedUnderTheRequestedName() {
		CacheManager renaming = new ConcurrentMapCacheManager();
		this.decorator.handOut(renaming, "prices", renaming.getCache("prices:north"), null);
		this.instance.applier.apply(Map.of(), List.of(new Eviction(1, "prices:north", 1, "?")),
				ReceivingInstance.SENDER, Runnable::run);
		assertThat(Stream.of("membership.cache.evictions", "membership.cache.clears")
			.map((meter) -> this.instance.count(meter, "cache", "prices"))).containsExactly(1L, 1L);
	}

	@Test
	void onlyTheRemovalFromOnePlainCacheInMemoryCannotBlock() {
		Cache map = new ConcurrentMapCache("prices");
		assertThat(mayBlock(map)).isFalse();
		assertThat(mayBlock(new CaffeineCache("prices", Caffeine.newBuilder().build()))).isFalse();
		assertThat(mayBlock(map, map)).isTrue();
		assertThat(mayBlock(new NoOpCache("prices"))).isTrue();
		assertThat(mayBlock(new ConcurrentMapCache("prices", new ConcurrentSkipListMap<>(), true))).isTrue();
		assertThat(mayBlock(new CaffeineCache("prices", Caffeine.newBuilder().build((key) -> "loaded")))).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void removalMayBlockOnceTheApplicationHasRunALoaderOrObtainedTheNativeCache(boolean hasLoader) {
		Cache cache = this.instance.cache("prices");
		assertThat(hasLoader ? cache.get(1, () -> "loaded") : cache.getNativeCache()).isNotNull();
		assertThat(mayBlock(new ConcurrentMapCache("prices"))).isTrue();
	}

	@Test
	void broadcastStaysSuppressedUntilTheOutermostChangeEnds() {
		List<Boolean> states = new ArrayList<>();
		this.decorator.local().runWithoutBroadcast(() -> {
			this.decorator.local()
				.runWithoutBroadcast(() -> states.add(this.decorator.local().isBroadcastSuppressed()));
			states.add(this.decorator.local().isBroadcastSuppressed());
		});
		states.add(this.decorator.local().isBroadcastSuppressed());
		assertThat(states).containsExactly(true, true, false);
	}

	private boolean mayBlock(Cache... caches) {
		return this.decorator.local()
			.removalOf(List.of(caches), null, new EvictionTarget("manager", "prices", 1), () -> {
			})
			.mayBlock();
	}

}

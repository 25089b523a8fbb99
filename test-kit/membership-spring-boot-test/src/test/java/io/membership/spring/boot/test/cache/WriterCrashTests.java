package io.membership.spring.boot.test.cache;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.membership.InvalidPayloadException;
import io.membership.spring.boot.test.cache.CachingInstance.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.transaction.annotation.Propagation;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which caches the survivors of a crash clear, and when. */
@ExtendWith(OutputCaptureExtension.class)
class WriterCrashTests {

	private final CacheCluster cluster = new CacheCluster();

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	void survivorClearsOnlyTheCachesThatTheWriterHadChanged(CapturedOutput output) {
		CachingInstance reader = startReader();
		crash(startWriter("plain"));
		pass(10);
		assertThat(reader.peek("plain", 1)).isNull();
		assertThat(reader.peek("sync", 1)).isOne();
		assertThat(clearsOf(reader)).isOne();
		assertThat(output).containsOnlyOnce("Cleared a cache").contains("cache=plain reason=crash");
	}

	@Test
	void annotatedMethodAnnouncesItsCacheBeforeItRuns() {
		CachingInstance reader = startReader();
		CachingInstance writer = this.cluster.join(Kind.CONNECTED, CachingInstance::withService);
		pass(3);
		writer.context.getBean(CachedService.class).replace(1, () -> {
			pass(1);
			writer.crash();
		});
		pass(10);
		assertThat(reader.peek("plain", 1)).isNull();
	}

	@Test
	void transactionAnnouncesACacheBeforeItCommitsInTheReleasedFormat() {
		CachingInstance writer = this.cluster.start(Kind.CONNECTED, "spring.application.name=shop");
		EmptyTransactionManager.run(Propagation.REQUIRED, true, () -> {
			writer.cache("prices").evict(1);
			assertThat(writer.node().myself().payload()).containsEntry("caches",
					List.of(1L, 50534L, List.of(23478L), true));
		});
	}

	@Test
	void crashOfAReaderAndGracefulStopOfAWriterClearNothing() {
		CachingInstance reader = startReader();
		CachingInstance otherReader = startReader();
		assertThat(otherReader.node().myself().payload()).doesNotContainKey("caches");
		crash(otherReader);
		this.cluster.stop(startWriter("plain"));
		pass(180);
		assertThat(clearsOf(reader)).isZero();
	}

	@Test
	void writerThatRejoinsClearsNothingOfItsOwn() {
		CachingInstance writer = startWriter("plain");
		writer.crash();
		writer.node().start();
		pass(180);
		assertThat(clearsOf(writer)).isZero();
	}

	@Test
	void cachesWithAShortTimeToLiveAreSpared() {
		CachingInstance spared = startReader(() -> expiringPrices(Duration.ofMinutes(10)));
		CachingInstance cleared = startReader(() -> expiringPrices(Duration.ofMinutes(11)));
		crash(startWriter("prices"));
		pass(20);
		assertThat(spared.peek("prices", 1)).isOne();
		assertThat(cleared.peek("prices", 1)).isNull();
	}

	@Test
	void cacheWithAShortTimeToLiveIsClearedTogetherWithOneThatMayBeComputedFromIt() {
		CachingInstance reader = startReader(() -> expiringPrices(Duration.ofMinutes(10)));
		crash(startWriter("prices", "offers"));
		pass(10);
		assertThat(reader.peek("prices", 1)).isNull();
		assertThat(reader.peek("offers", 1)).isNull();
	}

	@Test
	void mapIsClearedButAnotherProviderIsNot() {
		CachingInstance map = startReader(CacheProvider.CONCURRENT_MAP::createCacheManager);
		CachingInstance other = startReader(CacheProvider.CACHE2K::createCacheManager);
		crash(startWriter("plain"));
		pass(20);
		assertThat(clearsOf(map)).isOne();
		assertThat(clearsOf(other)).isZero();
	}

	@Test
	void survivorsClearInTurns() {
		List<CachingInstance> readers = List.of(startReader(), startReader(), startReader());
		crash(startWriter("plain"));
		assertThat(this.cluster.network.runUntil(() -> clearsOf(readers.get(0)) > 0, Duration.ofSeconds(30))).isTrue();
		pass(3);
		assertThat(readers).map(WriterCrashTests::clearsOf).containsExactly(1L, 0L, 0L);
		pass(5);
		assertThat(readers).map(WriterCrashTests::clearsOf).containsExactly(1L, 1L, 0L);
		pass(5);
		assertThat(readers).map(WriterCrashTests::clearsOf).containsExactly(1L, 1L, 1L);
	}

	@Test
	void furtherCrashesShareOneClearAfterFiveMinutes() {
		CachingInstance reader = startReader();
		IntStream.range(0, 3).forEach((_) -> crash(startWriter("plain")));
		pass(270);
		assertThat(clearsOf(reader)).isOne();
		pass(40);
		assertThat(clearsOf(reader)).isEqualTo(2);
		pass(320);
		assertThat(clearsOf(reader)).isEqualTo(2);
	}

	@Test
	void silentWriterCountsAsCrashedAfterTwoMinutesEvenIfItIsMarkedAsLeft() {
		CachingInstance reader = startReader();
		CachingInstance writer = startWriter("plain");
		writer.host.unplug();
		pass(115);
		assertThat(reader.node().markLeft(writer.node().myself().uri())).isTrue();
		assertThat(clearsOf(reader)).isZero();
		pass(45);
		assertThat(clearsOf(reader)).isOne();
	}

	@Test
	void writerThatReturnsWithinTwoMinutesCausesNoClear() {
		CachingInstance reader = startReader();
		CachingInstance writer = startWriter("plain");
		for (int pause = 0; pause < 2; pause++) {
			writer.host.freeze();
			pass(90);
			assertThat(reader.sees(writer)).isFalse();
			writer.host.thaw();
			pass(10);
		}
		pass(180);
		assertThat(clearsOf(reader)).isZero();
	}

	@Test
	void writerThatRestartsBeforeItsCrashIsDetectedCausesAClear() {
		CachingInstance reader = startReader();
		CachingInstance writer = startWriter("plain");
		writer.crash();
		writer.node().start();
		pass(10);
		assertThat(clearsOf(reader)).isOne();
		pass(320);
		assertThat(clearsOf(reader)).isOne();
	}

	@Test
	void writerThatIsKilledWhileItFinishesCausesAClear() {
		CachingInstance reader = startReader();
		CachingInstance writer = startWriter("plain");
		writer.announceLeave();
		pass(5);
		crash(writer);
		pass(10);
		assertThat(reader.peek("plain", 1)).isNull();
		assertThat(reader.peek("sync", 1)).isOne();
	}

	@Test
	void cacheThatIsFirstChangedWhileTheWriterFinishesIsAnnouncedAtOnce() {
		CachingInstance reader = startReader();
		CachingInstance writer = startWriter();
		writer.announceLeave();
		writer.cache("plain").evict(2);
		writer.cache("prices").evict(2);
		this.cluster.pass(20);
		crash(writer);
		pass(10);
		assertThat(reader.peek("plain", 1)).isNull();
		assertThat(reader.peek("prices", 1)).isNull();
	}

	@Test
	void instanceThatJoinsWhileTheWriterFinishesClearsToo() {
		startReader();
		CachingInstance writer = startWriter("plain");
		writer.announceLeave();
		pass(20);
		CachingInstance late = startReader();
		pass(5);
		crash(writer);
		pass(20);
		assertThat(clearsOf(late)).isOne();
	}

	@Test
	void finishingWriterCountsAsCrashedOnlyAfterTwoMinutesOfSilence() {
		CachingInstance reader = startReader();
		CachingInstance writer = startWriter("plain");
		writer.announceLeave();
		writer.host.freeze();
		pass(90);
		writer.host.thaw();
		pass(5);
		writer.host.unplug();
		pass(115);
		assertThat(clearsOf(reader)).isZero();
		pass(15);
		assertThat(clearsOf(reader)).isOne();
	}

	@Test
	void gracefulStopOfASuccessorDoesNotHideTheCrashOfAFinishingWriter() {
		CachingInstance reader = startReader();
		CachingInstance writer = startWriter("plain");
		writer.announceLeave();
		pass(1);
		writer.crash();
		writer.node().start();
		pass(1);
		this.cluster.stop(writer);
		writer.host.unplug();
		pass(10);
		assertThat(clearsOf(reader)).isOne();
	}

	@Test
	void lastLeaveThatOnlyAnotherMemberHasReceivedCausesNoClear() {
		CachingInstance reader = startReader();
		CachingInstance witness = startReader();
		stopUnnoticedBy(reader, startWriter("plain"));
		assertThat(clearsOf(reader) + clearsOf(witness)).isZero();
	}

	@Test
	void lastLeaveThatOnlyAMemberOfTheLatestReleaseHasReceivedCausesNoClear() {
		CachingInstance reader = startReader();
		this.cluster.start(Kind.LATEST_RELEASE);
		stopUnnoticedBy(reader, startWriter("plain"));
		assertThat(clearsOf(reader)).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void memberOfTheLatestReleaseClearsOnlyAfterACrash(boolean isFinishing) {
		CachingInstance released = this.cluster.start(Kind.LATEST_RELEASE);
		released.cache("plain").put(1, 1);
		startReader();
		stopUnnoticedBy(released, startWriter("plain"));
		assertThat(released.peek("plain", 1)).isOne();
		CachingInstance writer = startWriter("plain");
		if (isFinishing) {
			writer.announceLeave();
			pass(5);
		}
		crash(writer);
		pass(20);
		assertThat(released.peek("plain", 1)).isNull();
	}

	private void stopUnnoticedBy(CachingInstance reader, CachingInstance writer) {
		writer.announceLeave();
		pass(2);
		this.cluster.network.cut(reader.host, writer.host);
		this.cluster.stop(writer);
		pass(1);
		this.cluster.network.heal();
		pass(180);
	}

	@Test
	void writerOfManyCachesStandsForAllCachesOfRelatedInstances() {
		CachingInstance unrelated = startReader();
		CachingInstance sharesACache = startReader();
		sharesACache.cache("busy-0").put(1, 1);
		CachingInstance sameApplication = startReader(CaffeineCacheManager::new, "spring.application.name=shop");
		CachingInstance writer = this.cluster.start(Kind.CONNECTED, "spring.application.name=shop");
		CachedService.BUSY_CACHES.forEach((cache) -> writer.cache(cache).evict(2));
		assertThat((List<?>) ((List<?>) writer.node().myself().payload().get("caches")).get(2)).hasSize(17);
		pass(2);
		crash(writer);
		pass(20);
		assertThat(unrelated.peek("plain", 1)).isOne();
		assertThat(sharesACache.peek("plain", 1)).isNull();
		assertThat(sameApplication.peek("plain", 1)).isNull();
	}

	@Test
	void fullPayloadFailsNoEviction(CapturedOutput output) {
		CachingInstance reader = startReader();
		CachingInstance writer = this.cluster.start(Kind.CONNECTED);
		fillPayload(writer);
		writer.cache("plain").evict(1);
		pass(1);
		assertThat(reader.peek("plain", 1)).isNull();
		assertThat(output).containsOnlyOnce("The change of a cache cannot be announced");
	}

	private static void fillPayload(CachingInstance instance) {
		for (int length = 1500; !instance.node().myself().payload().containsKey("filler"); length--) {
			try {
				instance.node().setPayload("filler", "x".repeat(length));
			}
			catch (InvalidPayloadException _) {
				// The next attempt is shorter
			}
		}
	}

	private static CacheManager expiringPrices(Duration timeToLive) {
		CaffeineCacheManager manager = new CaffeineCacheManager();
		manager.registerCustomCache("prices", Caffeine.newBuilder().expireAfterWrite(timeToLive).build());
		return manager;
	}

	private CachingInstance startReader() {
		return startReader(CaffeineCacheManager::new);
	}

	private CachingInstance startReader(Supplier<CacheManager> manager, String... properties) {
		CachingInstance reader = this.cluster.join(Kind.CONNECTED, (instance) -> instance.useCacheManager(manager),
				properties);
		pass(3);
		List.of("plain", "sync", "prices", "offers").forEach((cache) -> reader.cache(cache).put(1, 1));
		return reader;
	}

	/** Starts an instance that evicts a key which the readers do not have. */
	private CachingInstance startWriter(String... caches) {
		CachingInstance writer = this.cluster.start(Kind.CONNECTED);
		List.of(caches).forEach((cache) -> writer.cache(cache).evict(2));
		pass(2);
		return writer;
	}

	private void crash(CachingInstance instance) {
		instance.crash();
		this.cluster.stop(instance);
	}

	private static long clearsOf(CachingInstance instance) {
		return instance.count("membership.cache.clears", "reason", "crash");
	}

	private void pass(int seconds) {
		this.cluster.pass(seconds * 1000L);
	}

}

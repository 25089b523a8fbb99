package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.Membership;
import io.membership.concurrent.ResilientExecutor;
import io.membership.net.ProtocolThread;
import io.membership.net.SeededPlatform;
import io.membership.spring.boot.autoconfigure.cache.internal.local.CacheMeters;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.membership.testsupport.QueueRace;
import io.membership.testsupport.Race;
import io.membership.testsupport.RaceScenario;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.context.support.GenericApplicationContext;

/** Races of the threads that queue evictions for other members, or receive theirs. */
public final class ReplicationRaces {

	private static final String PRICES = "prices";

	/**
	 * All schedules share the context, because starting it costs more than a schedule.
	 */
	private static final GenericApplicationContext CONTEXT = new GenericApplicationContext();

	static {
		CONTEXT.refresh();
	}

	private final QueueRace race = new QueueRace();

	private final RecordingNode node = new RecordingNode();

	private final AtomicLong seeds = new AtomicLong();

	private final NodeTimer timer = new NodeTimer(proxy(SeededPlatform.class, this::callPlatform), CONTEXT);

	private final EvictionLog log = new EvictionLog(7);

	public static List<RaceScenario> scenarios() {
		return List.of(
				QueueRace.scenario("eviction-log", "CacheEvictionPublisher",
						() -> new ReplicationRaces().twoThreadsOpenTheLog()),
				QueueRace.scenario("eviction-events", "EvictionEventPublisher",
						() -> new ReplicationRaces().twoThreadsNeedEvents()),
				new RaceScenario("queue/eviction-summaries",
						"Each summary and request that is due is published (EvictionSummaryPublisher)",
						() -> new ReplicationRaces().twoThreadsNeedSummaries()),
				new RaceScenario("queue/eviction-inbox",
						"Evictions are applied once and in the order of their source (EvictionInbox)",
						ReplicationRaces::requestRacesWithItsCopy));
	}

	private void twoThreadsOpenTheLog() {
		StaticListableBeanFactory beans = new StaticListableBeanFactory(Map.of("node", this.node.membership));
		CacheEvictionPublisher publisher = new CacheEvictionPublisher(beans.getBeanProvider(Membership.class),
				this.timer, new EvictionHistories(0), CONTEXT, new ClusterEventTracing(beans), new CacheMeters(beans));
		takeFromEvents();
		publisher.start();
		verify(() -> this.race.run((item) -> publisher.add(PRICES, String.valueOf(item))));
		Race.check(this.node.events.stream()
			.map((event) -> EvictionEvent.decode(event).batch().source())
			.distinct()
			.count() == 1, () -> "One start has two logs");
	}

	private void twoThreadsNeedEvents() {
		EvictionEventPublisher publisher = new EvictionEventPublisher(this.node.membership, this.log, () -> 0,
				() -> false, this.timer, () -> {
				});
		takeFromEvents();
		verify(() -> this.race.run((item) -> {
			this.log.append(PRICES, String.valueOf(item), null, 0);
			publisher.publishSoon();
		}));
	}

	private void takeFromEvents() {
		this.node.afterPublishing = (event) -> EvictionEvent.decode(event)
			.batch()
			.evictions()
			.forEach((eviction) -> this.race.take(Integer.parseInt(String.valueOf(eviction.key()))));
	}

	private void twoThreadsNeedSummaries() {
		EvictionHistories histories = new EvictionHistories(0);
		histories.settle(new EvictionReport(PRICES, 7, 1, 0), 0);
		EvictionSummaryPublisher publisher = new EvictionSummaryPublisher(this.node.membership, histories, this.timer);
		verify(() -> {
			Race.run(publisher::publishSoon, publisher::requestSoon);
			Race.await(() -> this.node.events.size() == 2 && this.node.summaries().size() == 1,
					() -> "Published: " + this.node.events);
		});
	}

	/** The inbox has no worker, so the thread that brings a batch applies it. */
	private static void requestRacesWithItsCopy() {
		ReceivingInstance instance = new ReceivingInstance();
		instance.detector.start();
		instance.cache(PRICES);
		RemoteSource source = new RemoteSource(7, instance.time);
		source.evict(PRICES, 1, 2);
		Race.run(() -> instance.receive(source.request(1, 2)), () -> instance.receive(source.event(1, 2)));
		Race.check(instance.removals.equals(List.of("prices/1", "prices/2")), () -> "Removed: " + instance.removals);
	}

	private void verify(Runnable scenario) {
		try {
			scenario.run();
		}
		finally {
			this.timer.stop();
		}
	}

	private Object callPlatform(Object proxy, Method method, Object[] arguments) {
		return switch (method.getName()) {
			case "nanoTime", "wallMicros" -> 0L;
			case "createRandom" -> new SplittableRandom(this.seeds.incrementAndGet());
			case "createEventThread" -> new ResilientExecutor((ThreadFactory) arguments[0]);
			case "createProtocolThread" -> proxy(ProtocolThread.class, ReplicationRaces::callProtocolThread);
			default -> throw new UnsupportedOperationException(method.getName());
		};
	}

	/**
	 * A short timer fires at once, so that it races with the other threads. A long one
	 * never fires, so that it cannot hide a lost wake-up.
	 */
	private static @Nullable Object callProtocolThread(Object proxy, Method method, Object[] arguments) {
		if (method.getName().equals("schedule") && ((Duration) arguments[0]).toSeconds() == 0) {
			((Runnable) arguments[1]).run();
		}
		return null;
	}

	private static <T> T proxy(Class<T> type, InvocationHandler handler) {
		return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, handler));
	}

}

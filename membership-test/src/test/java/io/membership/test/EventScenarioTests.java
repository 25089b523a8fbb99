package io.membership.test;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

import io.membership.EventRejectedException;
import io.membership.MembershipObserver.MessageType;
import io.membership.MembershipOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests published events under random faults. No member may receive an event twice, even
 * across a restart.
 */
class EventScenarioTests {

	private static final int SIZE = 24;

	private final Map<Object, Set<Integer>> heard = new HashMap<>();

	private final Map<Object, Duration> published = new HashMap<>();

	/** For each frozen member, the time at which its last pause ends. */
	private final Map<Integer, Duration> frozen = new HashMap<>();

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 4, 5, 6, 7, 8 })
	@Tag("slow")
	void noMemberReceivesAnEventTwice(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh mesh = mesh(SIZE, Link.LAN.withLoss(0.1 * (seed % 3)), seed);
		for (int i = 0; i < 150; i++) {
			publish(mesh, 1 + random.nextInt(SIZE), i);
			mesh.run(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 20 : 2000)));
			happen(mesh, 1 + random.nextInt(SIZE), random);
		}
		mesh.network().heal();
		mesh.run(Duration.ofMinutes(3));
	}

	/** Injects a random fault, which may overlap with the next fault. */
	private void happen(SimulatedMesh mesh, int member, SplittableRandom random) {
		switch (random.nextInt(6)) {
			case 0 -> mesh.crash(member).restart(member);
			case 1 -> mesh.leave(member).restart(member);
			case 2 -> freeze(mesh, member, Duration.ofMillis(random.nextInt(random.nextBoolean() ? 1000 : 60_000)));
			case 3 -> mesh.clock(member).setOffset(Duration.ofSeconds(random.nextInt(-100, 100)));
			case 4 -> mesh.network().heal();
			default -> mesh.network().isolate(random.ints(SIZE / 3, 1, SIZE + 1).boxed().collect(Collectors.toSet()));
		}
	}

	private void freeze(SimulatedMesh mesh, int member, Duration duration) {
		mesh.freeze(member, duration);
		this.frozen.merge(member, mesh.elapsed().plus(duration),
				(one, other) -> (one.compareTo(other) > 0) ? one : other);
	}

	@Test
	@Tag("slow")
	void clusterStaysStableWhilePublishingAtTheRateLimit() {
		SimulatedMesh mesh = mesh(20, Link.LAN, 5);
		Duration minute = Duration.ofMinutes(1);
		Traffic idle = mesh.run(minute).traffic();
		Duration end = mesh.elapsed().plus(minute);
		for (int member = 1; mesh.elapsed().compareTo(end) < 0; member = 1 + member % 20) {
			publishUntilRefused(mesh, member);
			Outcome outcome = mesh.run(Duration.ofMillis(100));
			assertThat(outcome.changes((change) -> true)).as("%s", mesh).isEmpty();
		}
		mesh.run(minute.plusSeconds(5));
		Traffic after = mesh.run(minute).traffic();
		assertThat(this.published).hasSizeBetween(3000, 3200);
		assertThat(this.heard.values()).hasSameSizeAs(this.published.keySet())
			.allMatch((hearers) -> hearers.size() == 19);
		assertThat(after.datagrams().get(MessageType.EVENTS)).isZero();
		assertThat((double) after.totalBytes(0)).isBetween(0.95 * idle.totalBytes(0), 1.05 * idle.totalBytes(0));
	}

	private void publishUntilRefused(SimulatedMesh mesh, int member) {
		try {
			while (true) {
				long event = this.published.size();
				mesh.publish(member, "x".repeat(1000), event);
				this.published.put(event, mesh.elapsed());
			}
		}
		catch (EventRejectedException ex) {
			// The rate limit is reached
		}
	}

	private SimulatedMesh mesh(int size, Link link, long seed) {
		SimulatedMesh mesh = SimulatedMesh.builder()
			.size(size)
			.seed(seed)
			.options(MembershipOptions.DEFAULTS)
			.network(link)
			.build()
			.allow(Invariant.NO_FALSE_DEATHS)
			.startJoined();
		mesh.hear((hearer,
				event) -> assertThat(this.heard.computeIfAbsent(event.value(), (id) -> new HashSet<>()).add(hearer))
					.as("%s receives %s from %s only once, in %s; published at %s", hearer, event.value(),
							event.origin(), mesh, this.published.get(event.value()))
					.isTrue());
		mesh.run(Duration.ofSeconds(5));
		return mesh;
	}

	/** Publishes an event, unless the member is frozen. */
	private void publish(SimulatedMesh mesh, int member, long event) {
		if (mesh.elapsed().compareTo(this.frozen.getOrDefault(member, Duration.ZERO)) >= 0) {
			this.published.put(event, mesh.elapsed());
			mesh.publish(member, "event", event);
		}
	}

}

package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.membership.EncryptionKey;
import io.membership.Ownership;
import io.membership.test.HandoverCluster.Instance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Makes random changes to a cluster, many of them within milliseconds, and checks that no
 * key ever has two users. Under pauses and partitions, it checks the holds instead. The
 * seed decides about loss and encryption.
 */
@Tag(TestSeeds.SWEEP)
class RandomHandoverTests {

	private static final int STEPS = 25;

	/** The time in which the keys must have their owners after the last change. */
	private static final Duration RECOVERY = Duration.ofSeconds(15);

	private final List<Instance> leaving = new ArrayList<>();

	static LongStream seeds() {
		// A joiner loses the member list, and its seed withdraws
		long lostMemberList = 7_109_021_458L;
		return LongStream.concat(LongStream.of(lostMemberList),
				LongStream.range(0, TestSeeds.count(12, 60, 300)).map(TestSeeds::vary));
	}

	@ParameterizedTest(name = "seed {0}")
	@MethodSource("seeds")
	void keyNeverHasTwoUsers(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		try (HandoverCluster cluster = new HandoverCluster(seed)) {
			cluster.jobs = List.of("rooms", "devices");
			cluster.saveTime = () -> randomTime(random, 0, 5, 100, 2500);
			if (seed % 3 == 0) {
				cluster.settings = (builder) -> builder
					.encryptionKey(EncryptionKey.of("base64:" + "k".repeat(43) + "="));
			}
			cluster.form(2 + random.nextInt(5));
			if (seed % 2 == 0) {
				cluster.network
					.links(Link.LAN.withLoss(0.05).withDuplication(0.01).withReordering(0.05, Duration.ofMillis(30)));
			}
			for (int step = 0; step < STEPS; step++) {
				change(cluster, random);
				run(cluster, randomTime(random, 0, 3, 100, 2000));
				requestKeys(cluster, random);
			}
			Instance first = cluster.instances.getFirst();
			first.engine().setDeclineWork(false);
			cluster.jobs.forEach((job) -> first.node.ownership(job).takePart());
			run(cluster, RECOVERY);
			assertThat(cluster.overlaps).as("seed %d", seed).isEmpty();
			assertThat(cluster.isStable()).as("each key has its owner with the seed %d", seed).isTrue();
		}
	}

	/**
	 * The seed selects saves that outlast the timeout, pauses, or both with partitions. A
	 * hold notices a partition only with a delay, so only the first two kinds exclude an
	 * overlap with a valid hold.
	 */
	@ParameterizedTest(name = "seed {0}")
	@MethodSource("seeds")
	void holdIsInvalidOnceAnotherInstanceMayHaveUsedItsKey(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		Faults faults = Faults.values()[Math.floorMod(seed, Faults.values().length)];
		try (HandoverCluster cluster = new HandoverCluster(seed)) {
			cluster.saveTime = () -> randomTime(random, 0, 5, 100, 2500, (faults == Faults.PAUSES) ? 0 : 15_000);
			cluster.form(5).instances.forEach((instance) -> instance.job().setMinimumMembers(3));
			Set<Ownership.Hold> invalid = new HashSet<>();
			for (int step = 0; step < STEPS; step++) {
				disturb(cluster, random, faults);
				for (int check = 0; check < 4; check++) {
					run(cluster, randomTime(random, 3, 100, 2000));
					requestKeys(cluster, random);
					cluster.instances.forEach((instance) -> instance.loaded.values()
						.stream()
						.filter((hold) -> !hold.isValid())
						.forEach(invalid::add));
					assertThat(invalid).as("invalid holds with the seed %d", seed).noneMatch(Ownership.Hold::isValid);
				}
			}
			cluster.network.heal();
			cluster.instances.forEach((instance) -> instance.setPaused(false));
			cluster.instances.forEach((instance) -> instance.job().takePart());
			run(cluster, RECOVERY.multipliedBy(4));
			assertThat(cluster.isStable()).as("each key has its owner with the seed %d", seed).isTrue();
			if (faults == Faults.PARTITIONS) {
				assertThat(holdsAfterALastingPartition(cluster, random)).as("seed %d", seed)
					.noneMatch(Ownership.Hold::isValid);
			}
			else {
				assertThat(cluster.validOverlaps).as("seed %d", seed).isEmpty();
			}
		}
	}

	private static void disturb(HandoverCluster cluster, SplittableRandom random, Faults faults) {
		Instance one = cluster.instances.get(random.nextInt(cluster.instances.size()));
		if (one.isPaused) {
			one.setPaused(false);
			return;
		}
		switch (random.nextInt(faults.kinds)) {
			case 0 -> one.job().withdraw();
			case 1, 2 -> one.job().takePart(1 + random.nextInt(4));
			case 3 -> one.setPaused(true);
			case 4 -> isolateMinority(cluster, random);
			default -> cluster.network.heal();
		}
	}

	private static List<Instance> isolateMinority(HandoverCluster cluster, SplittableRandom random) {
		List<Instance> minority = random.ints(2, 0, cluster.instances.size())
			.distinct()
			.mapToObj(cluster.instances::get)
			.toList();
		cluster.network.heal();
		cluster.network.isolate(minority.stream().map((instance) -> instance.host).toList());
		return minority;
	}

	private List<Ownership.Hold> holdsAfterALastingPartition(HandoverCluster cluster, SplittableRandom random) {
		cluster.saveTime = () -> Duration.ofHours(1);
		List<Ownership.Hold> holds = isolateMinority(cluster, random).stream()
			.flatMap((instance) -> instance.loaded.values().stream())
			.toList();
		run(cluster, Duration.ofSeconds(8));
		return holds;
	}

	private static void requestKeys(HandoverCluster cluster, SplittableRandom random) {
		cluster.instances.stream()
			.filter((instance) -> !instance.isPaused)
			.forEach((instance) -> cluster.jobs
				.forEach((job) -> instance.requestKeys(job, () -> randomTime(random, 0, 3, 100))));
	}

	private void change(HandoverCluster cluster, SplittableRandom random) {
		Instance one = cluster.instances.get(random.nextInt(cluster.instances.size()));
		String job = cluster.jobs.get(random.nextInt(cluster.jobs.size()));
		boolean mayStop = one.number != 0;
		switch (random.nextInt(9)) {
			case 0 -> cluster.start(cluster.hostCount(), 1 + random.nextInt(3));
			case 1 -> cluster.start(freeHost(cluster), 1);
			case 2 -> one.node.ownership(job).withdraw();
			case 3 -> one.engine().setDeclineWork(!one.engine().declinesWork());
			case 4, 5 -> one.node.ownership(job).takePart(1 + random.nextInt(4));
			case 6 -> {
				if (mayStop) {
					this.leaving.remove(one);
					one.crash();
				}
			}
			default -> {
				if (mayStop && !this.leaving.contains(one)) {
					one.engine().releaseKeys(Duration.ZERO);
					this.leaving.add(one);
				}
			}
		}
	}

	/** Prefers the host of an instance that has ended, whose URI is then used again. */
	private static int freeHost(HandoverCluster cluster) {
		return IntStream.rangeClosed(0, cluster.hostCount())
			.filter((host) -> cluster.instances.stream().noneMatch((instance) -> instance.number == host))
			.findFirst()
			.orElseThrow();
	}

	/** Closes each leaving instance as soon as its node says that it has released. */
	private void run(HandoverCluster cluster, Duration duration) {
		Duration end = cluster.network.elapsed().plus(duration);
		while (cluster.network.elapsed().compareTo(end) < 0) {
			Duration left = end.minus(cluster.network.elapsed());
			cluster.network.run((this.leaving.isEmpty() || left.toMillis() < 5) ? left : Duration.ofMillis(5));
			List<Instance> released = this.leaving.stream()
				.filter((instance) -> instance.engine().releaseKeys(Duration.ZERO))
				.toList();
			this.leaving.removeAll(released);
			for (Instance instance : released) {
				assertThat(instance.loaded).as("the keys of the leaving %s", instance).isEmpty();
				instance.close();
			}
		}
	}

	private static Duration randomTime(SplittableRandom random, int... limitsInMillis) {
		return Duration.ofMillis(random.nextInt(1 + limitsInMillis[random.nextInt(limitsInMillis.length)]));
	}

	private enum Faults {

		SLOW_SAVES(3), PAUSES(4), PARTITIONS(7);

		/** How many of the kinds of disturbance can occur. */
		private final int kinds;

		Faults(int kinds) {
			this.kinds = kinds;
		}

	}

}

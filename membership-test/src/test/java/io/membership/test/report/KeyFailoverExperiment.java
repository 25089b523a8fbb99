package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.Ownership;
import io.membership.test.VirtualHost;
import io.membership.test.VirtualNetwork;

/**
 * Measures how long an application key has no owning member, or two, when members join,
 * leave or fail.
 * <p>
 * Keys that keep the same single owner throughout are not counted. The results are
 * reported as the median, with the maximum in parentheses.
 */
final class KeyFailoverExperiment implements SimulationExperiment {

	private static final List<Integer> SIZES = List.of(3, 10, 100);

	private static final int KEYS = 100;

	/** The interval at which the owners are sampled. */
	private static final Duration TICK = Duration.ofMillis(100);

	/** The time after which ownership no longer changes. */
	private static final Duration SETTLE_TIME = Duration.ofSeconds(30);

	private static final Duration MINUTE = Duration.ofMinutes(1);

	/** The maximum number of members in the rolling restart. */
	private static final int MAX_RESTARTED = 10;

	private static final String NO_OWNER = "nobody";

	private static final String TWO_OWNERS = "two";

	private static final String LAST_TWO_OWNERS = "last two";

	private enum Incident {

		START("all start within 5 s, in any order") {

			@Override
			void prepare(OwnerCluster cluster, SplittableRandom random) {
			}

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				List<String> names = new ArrayList<>(cluster.names());
				Collections.shuffle(names, new Random(random.nextLong()));
				for (String name : names) {
					cluster.start(name);
					cluster.run(Duration.ofMillis(random.nextInt(10_000 / cluster.size)));
				}
				cluster.run(SETTLE_TIME);
			}

		},

		CRASH("a process is killed") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				cluster.randomParticipant(random).node.crash();
				cluster.run(SETTLE_TIME);
			}

		},

		POWER("a host loses its power") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				Participant participant = cluster.randomParticipant(random);
				participant.host.unplug();
				participant.node.crash();
				cluster.run(SETTLE_TIME);
			}

		},

		LEAVE("one leaves") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				cluster.randomParticipant(random).node.close();
				cluster.run(SETTLE_TIME);
			}

		},

		JOIN("one joins") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				cluster.start("newcomer");
				cluster.run(SETTLE_TIME);
			}

		},

		PAUSE("one stands still for 5 s") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				Participant participant = cluster.randomParticipant(random);
				participant.freeze();
				cluster.run(Duration.ofSeconds(5));
				participant.thaw();
				cluster.run(SETTLE_TIME);
			}

		},

		DEPLOYMENT("rolling restart, up to 10 instances") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				for (Participant participant : List
					.copyOf(cluster.participants.subList(0, Math.min(MAX_RESTARTED, cluster.size)))) {
					participant.node.close();
					cluster.run(Duration.ofMillis(2000 + random.nextInt(1000)));
					cluster.start(participant.name);
					cluster.run(Duration.ofMillis(5000 + random.nextInt(1000)));
				}
			}

		},

		PARTITION("a third is cut off for a minute") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				cluster.network.isolate(
						cluster.participants.subList(0, cluster.size / 3).stream().map((one) -> one.host).toList());
				cluster.run(MINUTE);
			}

		},

		HEALING("and reached again") {

			@Override
			void inject(OwnerCluster cluster, SplittableRandom random) {
				PARTITION.inject(cluster, random);
				cluster.resetMeasurements();
				cluster.network.heal();
				cluster.run(SETTLE_TIME);
			}

		};

		private final String description;

		Incident(String description) {
			this.description = description;
		}

		/** Starts all members and waits until every key has an owner. */
		void prepare(OwnerCluster cluster, SplittableRandom random) {
			cluster.names().forEach(cluster::start);
			cluster.run(Duration.ofSeconds(20).plusMillis(random.nextInt(1000)));
			cluster.resetMeasurements();
		}

		abstract void inject(OwnerCluster cluster, SplittableRandom random);

	}

	@Override
	public String id() {
		return "ownership";
	}

	@Override
	public String title() {
		return "Owners of keys";
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (int size : SIZES) {
			for (Incident incident : Incident.values()) {
				for (boolean hasMinimum : new boolean[] { false, true }) {
					MeasurementSupport.seeds(runs(size, scale))
						.forEach((seed) -> jobs.add(new SimulationJob(group(size, incident, hasMinimum), seed,
								(number, recorder) -> measure(size, incident, hasMinimum, number, recorder))));
				}
			}
		}
		return jobs;
	}

	private static int runs(int size, ExperimentScale scale) {
		return (size < 100) ? scale.pick(5, 30) : scale.pick(1, 5);
	}

	private static String group(int size, Incident incident, boolean hasMinimum) {
		return size + "/" + incident + (hasMinimum ? "/minimum" : "");
	}

	private static void measure(int size, Incident incident, boolean hasMinimum, long seed,
			SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		try (OwnerCluster cluster = new OwnerCluster(size, hasMinimum ? size / 2 + 1 : 1, seed)) {
			incident.prepare(cluster, random);
			incident.inject(cluster, random);
			cluster.report(recorder);
		}
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"The table shows the longest time, in seconds, for which a key had no [owner](ownership.md) or two owners, in clusters of 3, 10 and 100 members. In the last two columns, `membership.ownership.minimum-members` is set to a majority. The last row covers the time after the partition heals.");
		List<String> header = new ArrayList<>(List.of(""));
		SIZES.forEach((size) -> header.addAll(List.of("N = " + size + ": nobody", "two")));
		List<List<String>> rows = new ArrayList<>();
		for (Incident incident : Incident.values()) {
			for (boolean hasMinimum : new boolean[] { false, true }) {
				List<String> row = new ArrayList<>(List.of(incident.description + (hasMinimum ? ", *min*" : "")));
				for (int size : SIZES) {
					String group = group(size, incident, hasMinimum);
					row.add(times(results.sample(group, NO_OWNER)));
					row.add(times(results.sample(group, TWO_OWNERS)));
				}
				rows.add(row);
			}
		}
		section.file(id(), header, rows);
		section.table(
				List.of("incident", "no owner", "two owners", "with a minimum: no owner", "with a minimum: two owners"),
				Arrays.stream(Incident.values()).map((incident) -> longest(incident, results)).toList());
		List<String> cut = SIZES.stream().map((size) -> group(size, Incident.PARTITION, true)).toList();
		section.goals(PerformanceGoal.atMost("Owners of keys: with a minimum, none has two later than 30 s after a cut",
				30, results.sample(cut, LAST_TWO_OWNERS).max(), "s"));
	}

	private static List<String> longest(Incident incident, ExperimentResults results) {
		List<String> row = new ArrayList<>(List.of(incident.description));
		for (boolean hasMinimum : new boolean[] { false, true }) {
			List<String> groups = SIZES.stream().map((size) -> group(size, incident, hasMinimum)).toList();
			for (String metric : List.of(NO_OWNER, TWO_OWNERS)) {
				SampleDistribution times = results.sample(groups, metric);
				row.add(ReportNumberFormat.fixed(times.isEmpty() ? 0 : times.max(), 1));
			}
		}
		return row;
	}

	private static String times(SampleDistribution sample) {
		return sample.isEmpty() ? "–"
				: ReportNumberFormat.fixed(sample.median(), 1) + " (" + ReportNumberFormat.fixed(sample.max(), 1) + ")";
	}

	/** One process that takes part in key ownership. */
	private static final class Participant {

		private final String name;

		private final VirtualHost host;

		private final Membership node;

		private final Ownership ownership;

		private boolean frozen;

		Participant(String name, VirtualHost host, Membership node) {
			this.name = name;
			this.host = host;
			this.node = node;
			this.ownership = node.ownership("work");
		}

		void freeze() {
			this.host.freeze();
			this.frozen = true;
		}

		void thaw() {
			this.host.thaw();
			this.frozen = false;
		}

		boolean owns(String key) {
			return !this.frozen && this.ownership.isMine(key);
		}

	}

	/** The processes that share the keys, and the measurements for each key. */
	private static final class OwnerCluster implements AutoCloseable {

		private final VirtualNetwork network;

		private final int size;

		private final int minimum;

		private final List<Participant> participants = new ArrayList<>();

		private final String[] keys = IntStream.range(0, KEYS).mapToObj((key) -> "key-" + key).toArray(String[]::new);

		private final double[] secondsWithoutOwner = new double[KEYS];

		private final double[] secondsWithTwoOwners = new double[KEYS];

		private final double[] lastTimeWithTwoOwners = new double[KEYS];

		private final Participant[] owners = new Participant[KEYS];

		private final boolean[] moved = new boolean[KEYS];

		private Duration startTime = Duration.ZERO;

		OwnerCluster(int size, int minimum, long seed) {
			this.network = new VirtualNetwork(seed);
			this.size = size;
			this.minimum = minimum;
		}

		/** Returns the names of all members. The first three are the seed nodes. */
		List<String> names() {
			return IntStream.range(0, this.size).mapToObj((number) -> "n" + number).toList();
		}

		void start(String name) {
			VirtualHost host = this.network.host(name);
			this.network.name(name, host);
			Membership node = Membership.builder()
				.platform(host)
				.advertise(name, MembershipBuilder.DEFAULT_PORT)
				.seeds("n0:3301", "n1:3301", "n2:3301")
				.build();
			Participant participant = new Participant(name, host, node);
			participant.ownership.setMinimumMembers(this.minimum);
			participant.ownership.takePart();
			node.start();
			this.participants.add(participant);
		}

		Participant randomParticipant(SplittableRandom random) {
			return this.participants.get(random.nextInt(this.size));
		}

		void run(Duration duration) {
			for (Duration left = duration; !left.isNegative(); left = left.minus(TICK)) {
				this.network.run(TICK);
				IntStream.range(0, KEYS).forEach(this::sample);
			}
		}

		private void sample(int key) {
			int count = 0;
			for (Participant participant : this.participants) {
				if (participant.owns(this.keys[key])) {
					count++;
					this.moved[key] |= this.owners[key] != participant;
					this.owners[key] = participant;
				}
			}
			if (count == 0) {
				this.secondsWithoutOwner[key] += MeasurementSupport.seconds(TICK);
			}
			else if (count > 1) {
				this.secondsWithTwoOwners[key] += MeasurementSupport.seconds(TICK);
				this.lastTimeWithTwoOwners[key] = MeasurementSupport
					.seconds(this.network.elapsed().minus(this.startTime));
			}
		}

		/** Discards all measurements so far. */
		void resetMeasurements() {
			Arrays.fill(this.secondsWithoutOwner, 0);
			Arrays.fill(this.secondsWithTwoOwners, 0);
			Arrays.fill(this.lastTimeWithTwoOwners, 0);
			Arrays.fill(this.moved, false);
			this.startTime = this.network.elapsed();
		}

		void report(SimulationJob.Recorder recorder) {
			for (int key = 0; key < KEYS; key++) {
				if (this.moved[key] || this.secondsWithoutOwner[key] + this.secondsWithTwoOwners[key] > 0) {
					recorder.add(NO_OWNER, this.secondsWithoutOwner[key]);
					recorder.add(TWO_OWNERS, this.secondsWithTwoOwners[key]);
					recorder.add(LAST_TWO_OWNERS, this.lastTimeWithTwoOwners[key]);
				}
			}
		}

		@Override
		public void close() {
			this.participants.forEach((participant) -> participant.node.crash());
		}

	}

}

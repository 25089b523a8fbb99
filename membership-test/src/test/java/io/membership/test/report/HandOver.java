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
 * Measures how long a key has no owner or two owners when members join, leave or fail.
 * <p>
 * Keys that keep the same single owner throughout are not counted. The table file gives
 * the median, with the maximum in parentheses.
 */
final class HandOver implements Experiment {

	private static final List<Integer> SIZES = List.of(3, 10, 100);

	private static final int KEYS = 100;

	/** The interval at which the owners are sampled. */
	private static final Duration TICK = Duration.ofMillis(100);

	/** The time after which ownership no longer changes. */
	private static final Duration LONG = Duration.ofSeconds(30);

	private static final Duration MINUTE = Duration.ofMinutes(1);

	/** The maximum number of members in the rolling restart. */
	private static final int MOST_RESTARTED = 10;

	private static final String NOBODY = "nobody";

	private static final String TWO = "two";

	private static final String LAST_TWO = "last two";

	private enum Incident {

		START("all start within 5 s, in any order") {

			@Override
			void prepare(Team team, SplittableRandom random) {
			}

			@Override
			void happen(Team team, SplittableRandom random) {
				List<String> names = new ArrayList<>(team.names());
				Collections.shuffle(names, new Random(random.nextLong()));
				for (String name : names) {
					team.start(name);
					team.run(Duration.ofMillis(random.nextInt(10_000 / team.size)));
				}
				team.run(LONG);
			}

		},

		CRASH("a process is killed") {

			@Override
			void happen(Team team, SplittableRandom random) {
				team.draw(random).node.crash();
				team.run(LONG);
			}

		},

		POWER("a host loses its power") {

			@Override
			void happen(Team team, SplittableRandom random) {
				Worker worker = team.draw(random);
				worker.host.unplug();
				worker.node.crash();
				team.run(LONG);
			}

		},

		LEAVE("one leaves") {

			@Override
			void happen(Team team, SplittableRandom random) {
				team.draw(random).node.close();
				team.run(LONG);
			}

		},

		JOIN("one joins") {

			@Override
			void happen(Team team, SplittableRandom random) {
				team.start("newcomer");
				team.run(LONG);
			}

		},

		PAUSE("one stands still for 5 s") {

			@Override
			void happen(Team team, SplittableRandom random) {
				Worker worker = team.draw(random);
				worker.freeze();
				team.run(Duration.ofSeconds(5));
				worker.thaw();
				team.run(LONG);
			}

		},

		DEPLOYMENT("rolling restart, up to 10 instances") {

			@Override
			void happen(Team team, SplittableRandom random) {
				for (Worker worker : List.copyOf(team.workers.subList(0, Math.min(MOST_RESTARTED, team.size)))) {
					worker.node.close();
					team.run(Duration.ofMillis(2000 + random.nextInt(1000)));
					team.start(worker.name);
					team.run(Duration.ofMillis(5000 + random.nextInt(1000)));
				}
			}

		},

		PARTITION("a third is cut off for a minute") {

			@Override
			void happen(Team team, SplittableRandom random) {
				team.network.isolate(team.workers.subList(0, team.size / 3).stream().map((one) -> one.host).toList());
				team.run(MINUTE);
			}

		},

		HEALING("and reached again") {

			@Override
			void happen(Team team, SplittableRandom random) {
				PARTITION.happen(team, random);
				team.forget();
				team.network.heal();
				team.run(LONG);
			}

		};

		private final String description;

		Incident(String description) {
			this.description = description;
		}

		/** Starts all members and waits until every key has an owner. */
		void prepare(Team team, SplittableRandom random) {
			team.names().forEach(team::start);
			team.run(Duration.ofSeconds(20).plusMillis(random.nextInt(1000)));
			team.forget();
		}

		abstract void happen(Team team, SplittableRandom random);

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
	public List<Job> jobs(Scale scale) {
		List<Job> jobs = new ArrayList<>();
		for (int size : SIZES) {
			for (Incident incident : Incident.values()) {
				for (boolean hasMinimum : new boolean[] { false, true }) {
					Measuring.seeds(runs(size, scale))
						.forEach((seed) -> jobs.add(new Job(group(size, incident, hasMinimum), seed,
								(number, recorder) -> measure(size, incident, hasMinimum, number, recorder))));
				}
			}
		}
		return jobs;
	}

	private static int runs(int size, Scale scale) {
		return (size < 100) ? scale.pick(5, 30) : scale.pick(1, 5);
	}

	private static String group(int size, Incident incident, boolean hasMinimum) {
		return size + "/" + incident + (hasMinimum ? "/minimum" : "");
	}

	private static void measure(int size, Incident incident, boolean hasMinimum, long seed, Job.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		try (Team team = new Team(size, hasMinimum ? size / 2 + 1 : 1, seed)) {
			incident.prepare(team, random);
			incident.happen(team, random);
			team.report(recorder);
		}
	}

	@Override
	public void write(Results results, Scale scale, Section section) {
		section.paragraph(
				"The longest time, in seconds, for which a key had no [owner](ownership.md) or two owners, in clusters of 3, 10 and 100 members. The minimum number of members is a majority.");
		List<String> header = new ArrayList<>(List.of(""));
		SIZES.forEach((size) -> header.addAll(List.of("N = " + size + ": nobody", "two")));
		List<List<String>> rows = new ArrayList<>();
		for (Incident incident : Incident.values()) {
			for (boolean hasMinimum : new boolean[] { false, true }) {
				List<String> row = new ArrayList<>(List.of(incident.description + (hasMinimum ? ", *min*" : "")));
				for (int size : SIZES) {
					String group = group(size, incident, hasMinimum);
					row.add(times(results.sample(group, NOBODY)));
					row.add(times(results.sample(group, TWO)));
				}
				rows.add(row);
			}
		}
		section.file(id(), header, rows);
		section.table(List.of("", "no owner", "two", "with a minimum: no owner", "two"),
				Arrays.stream(Incident.values()).map((incident) -> longest(incident, results)).toList());
		List<String> cut = SIZES.stream().map((size) -> group(size, Incident.PARTITION, true)).toList();
		section.goals(Goal.atMost("Owners of keys: with a minimum, none has two later than 30 s after a cut", 30,
				results.sample(cut, LAST_TWO).max(), "s"));
	}

	private static List<String> longest(Incident incident, Results results) {
		List<String> row = new ArrayList<>(List.of(incident.description));
		for (boolean hasMinimum : new boolean[] { false, true }) {
			List<String> groups = SIZES.stream().map((size) -> group(size, incident, hasMinimum)).toList();
			for (String metric : List.of(NOBODY, TWO)) {
				Distribution times = results.sample(groups, metric);
				row.add(Numbers.fixed(times.isEmpty() ? 0 : times.max(), 1));
			}
		}
		return row;
	}

	private static String times(Distribution sample) {
		return sample.isEmpty() ? "–" : Numbers.fixed(sample.median(), 1) + " (" + Numbers.fixed(sample.max(), 1) + ")";
	}

	/** One process that takes part in key ownership. */
	private static final class Worker {

		private final String name;

		private final VirtualHost host;

		private final Membership node;

		private final Ownership work;

		private boolean frozen;

		Worker(String name, VirtualHost host, Membership node) {
			this.name = name;
			this.host = host;
			this.node = node;
			this.work = node.ownership("work");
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
			return !this.frozen && this.work.isMine(key);
		}

	}

	/** The processes that share the keys, and the measurements for each key. */
	private static final class Team implements AutoCloseable {

		private final VirtualNetwork network;

		private final int size;

		private final int minimum;

		private final List<Worker> workers = new ArrayList<>();

		private final String[] keys = IntStream.range(0, KEYS).mapToObj((key) -> "key-" + key).toArray(String[]::new);

		private final double[] nobody = new double[KEYS];

		private final double[] two = new double[KEYS];

		private final double[] lastTwo = new double[KEYS];

		private final Worker[] owners = new Worker[KEYS];

		private final boolean[] moved = new boolean[KEYS];

		private Duration begin = Duration.ZERO;

		Team(int size, int minimum, long seed) {
			this.network = new VirtualNetwork(seed);
			this.size = size;
			this.minimum = minimum;
		}

		/** Returns the names of all members. The first three are the seeds. */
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
			Worker worker = new Worker(name, host, node);
			worker.work.setMinimumMembers(this.minimum);
			worker.work.takePart();
			node.start();
			this.workers.add(worker);
		}

		Worker draw(SplittableRandom random) {
			return this.workers.get(random.nextInt(this.size));
		}

		void run(Duration duration) {
			for (Duration left = duration; !left.isNegative(); left = left.minus(TICK)) {
				this.network.run(TICK);
				IntStream.range(0, KEYS).forEach(this::look);
			}
		}

		private void look(int key) {
			int count = 0;
			for (Worker worker : this.workers) {
				if (worker.owns(this.keys[key])) {
					count++;
					this.moved[key] |= this.owners[key] != worker;
					this.owners[key] = worker;
				}
			}
			if (count == 0) {
				this.nobody[key] += Measuring.seconds(TICK);
			}
			else if (count > 1) {
				this.two[key] += Measuring.seconds(TICK);
				this.lastTwo[key] = Measuring.seconds(this.network.elapsed().minus(this.begin));
			}
		}

		/** Discards all measurements so far. */
		void forget() {
			Arrays.fill(this.nobody, 0);
			Arrays.fill(this.two, 0);
			Arrays.fill(this.lastTwo, 0);
			Arrays.fill(this.moved, false);
			this.begin = this.network.elapsed();
		}

		void report(Job.Recorder recorder) {
			for (int key = 0; key < KEYS; key++) {
				if (this.moved[key] || this.nobody[key] + this.two[key] > 0) {
					recorder.add(NOBODY, this.nobody[key]);
					recorder.add(TWO, this.two[key]);
					recorder.add(LAST_TWO, this.lastTwo[key]);
				}
			}
		}

		@Override
		public void close() {
			this.workers.forEach((worker) -> worker.node.crash());
		}

	}

}

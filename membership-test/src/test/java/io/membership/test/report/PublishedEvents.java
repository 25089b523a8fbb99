package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.membership.test.Invariant;
import io.membership.test.Link;
import io.membership.test.SimulatedMesh;
import io.membership.test.Traffic;

/**
 * Measures the delivery of published events: latency, delivery rate, duplicates and
 * traffic.
 * <p>
 * The cost is the traffic per member for one event of 100 characters in an otherwise idle
 * cluster, including IP and UDP headers. Most of it consists of the digests with which
 * members detect a missed event.
 */
final class PublishedEvents implements Experiment {

	private static final List<Double> LOSSES = List.of(0.0, 0.1, 0.3);

	private static final int LARGE = 1000;

	/** The seconds until the last member received an event. */
	private static final String ALL = "heard by all";

	/** The number of members that received an event. */
	private static final String HEARD = "heard";

	private static final String OTHERS = "others";

	/** The number of duplicate deliveries. */
	private static final String TWICE = "twice";

	/** The bytes per member for one event in an otherwise idle cluster. */
	private static final String BYTES = "bytes";

	private static final String DATAGRAMS = "datagrams";

	/** Slightly longer than the 30 s for which members keep and forward an event. */
	private static final Duration KEPT = Duration.ofSeconds(35);

	private static final Duration PAUSE = Duration.ofSeconds(1);

	@Override
	public String id() {
		return "events";
	}

	@Override
	public String title() {
		return "Published events";
	}

	private static List<Integer> sizes(Scale scale) {
		return scale.pick(List.of(10, 100), List.of(10, 100, LARGE));
	}

	private static String group(int size, double loss) {
		return size + "/" + loss;
	}

	@Override
	public List<Job> jobs(Scale scale) {
		List<Job> jobs = new ArrayList<>();
		for (int size : sizes(scale)) {
			int events = scale.pick(20, (size < LARGE) ? 100 : 50);
			for (double loss : LOSSES) {
				Measuring.seeds(scale.pick(1, (size < LARGE) ? 4 : 2))
					.forEach((seed) -> jobs.add(new Job(group(size, loss), seed,
							(number, recorder) -> measure(size, loss, events, number, recorder))));
			}
			jobs.add(new Job(group(size, 0), 5, (seed, recorder) -> measurePrice(size, seed, recorder)));
		}
		return jobs;
	}

	private static void measure(int size, double loss, int events, long seed, Job.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh mesh = mesh(size, loss, seed);
		List<Hearing> hearings = new ArrayList<>();
		mesh.hear((hearer, event) -> hearings.get(((Long) event.value()).intValue()).add(hearer, mesh.elapsed()));
		for (int event = 0; event < events; event++) {
			hearings.add(new Hearing(mesh.elapsed()));
			mesh.publish(1 + random.nextInt(size), "event", event);
			Measuring.pass(mesh, PAUSE, random);
		}
		mesh.run(KEPT);
		hearings.forEach((hearing) -> hearing.record(size - 1, recorder));
	}

	private static SimulatedMesh mesh(int size, double loss, long seed) {
		SimulatedMesh mesh = SimulatedMesh.builder()
			.size(size)
			.seed(seed)
			.options(EngineSetting.ALL.options())
			.network(Link.LAN.withLoss(loss))
			.build()
			.allow(Invariant.NO_FALSE_DEATHS)
			.startJoined();
		mesh.run(Duration.ofSeconds(5));
		return mesh;
	}

	private static void measurePrice(int size, long seed, Job.Recorder recorder) {
		SimulatedMesh mesh = mesh(size, 0, seed);
		Traffic idle = mesh.run(KEPT).traffic();
		mesh.publish(1, "event", "x".repeat(100));
		Traffic busy = mesh.run(KEPT).traffic();
		recorder.add(BYTES, (busy.totalBytes(Link.HEADERS) - idle.totalBytes(Link.HEADERS)) / (double) size);
		recorder.add(DATAGRAMS, (busy.totalDatagrams() - idle.totalDatagrams()) / (double) size);
	}

	@Override
	public void write(Results results, Scale scale, Section section) {
		section.paragraph("A random member publishes an [event](events.md) every 1 to 2 s.");
		section.goals(goals(results, scale));
		List<List<String>> rows = new ArrayList<>();
		for (int size : sizes(scale)) {
			LOSSES.forEach((loss) -> rows.add(row(size, loss, results)));
		}
		section.excerpt(id(), (cells) -> cells.contains(Numbers.percent(0.1)),
				List.of("N", "loss", "events", "heard by all: median, seconds", "p99", "reached", "heard twice"), rows);
		section.file("events-cost", List.of("N", DATAGRAMS, BYTES),
				sizes(scale).stream()
					.map((size) -> List.of(Numbers.count(size),
							Numbers.count(Math.rint(results.sample(group(size, 0), DATAGRAMS).mean())),
							Numbers.count(Math.rint(results.sample(group(size, 0), BYTES).mean()))))
					.toList());
	}

	private static List<String> row(int size, double loss, Results results) {
		String group = group(size, loss);
		Distribution all = results.sample(group, ALL);
		return List.of(Numbers.count(size), Numbers.percent(loss), Numbers.count(all.size()),
				Numbers.seconds(all.median()), Numbers.seconds(all.p99()),
				Numbers.fixed(100 * reached(List.of(group), results), 3) + " %",
				Numbers.count(results.sample(group, TWICE).sum()));
	}

	private static double reached(List<String> groups, Results results) {
		return results.sample(groups, HEARD).sum() / results.sample(groups, OTHERS).sum();
	}

	private static Goal[] goals(Results results, Scale scale) {
		int largest = sizes(scale).get(sizes(scale).size() - 1);
		String group = group(largest, 0.1);
		String at = ", N = " + Numbers.count(largest) + ", 10 % loss";
		double reached = reached(List.of(group), results);
		double twice = results.sample(results.groups(), TWICE).sum();
		return new Goal[] {
				Goal.atMost("Event heard by all within 1 s (p99)" + at, 1, results.sample(group, ALL).p99(), "s"),
				new Goal("Event heard by at least 99.99 % of the others" + at, Numbers.fixed(100 * reached, 3) + " %",
						reached >= 0.9999),
				Goal.atMost("No event heard twice, at every N and loss", 0, twice, "times") };
	}

	/** Records which members received one event, and when. */
	private static final class Hearing {

		private final Duration published;

		private final Map<Integer, Duration> first = new HashMap<>();

		private int again;

		Hearing(Duration published) {
			this.published = published;
		}

		void add(int hearer, Duration now) {
			if (this.first.putIfAbsent(hearer, now) != null) {
				this.again++;
			}
		}

		void record(int others, Job.Recorder recorder) {
			recorder.count(HEARD, this.first.size());
			recorder.count(OTHERS, others);
			recorder.count(TWICE, this.again);
			Duration last = this.first.values().stream().max(Duration::compareTo).orElse(this.published);
			recorder.add(ALL, (this.first.size() == others) ? Measuring.seconds(last.minus(this.published))
					: Double.POSITIVE_INFINITY);
		}

	}

}

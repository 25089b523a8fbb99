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
 * The traffic is measured per member for one event of 100 characters in an otherwise idle
 * cluster, including IP and UDP headers. Most of this traffic consists of the event
 * summaries that members exchange to detect a missed event.
 */
final class EventDeliveryExperiment implements SimulationExperiment {

	private static final List<Double> LOSSES = List.of(0.0, 0.1, 0.3);

	private static final int LARGE = 1000;

	/** The seconds until the last member received an event. */
	private static final String TIME_TO_ALL = "heard by all";

	/** The number of members that received an event. */
	private static final String RECEIVED = "heard";

	private static final String OTHERS = "others";

	/** The number of duplicate deliveries. */
	private static final String DUPLICATES = "twice";

	/** The bytes per member for one event in an otherwise idle cluster. */
	private static final String BYTES = "bytes";

	private static final String PACKETS = "datagrams";

	/**
	 * How long the experiment watches an event. This is slightly longer than the 30 s for
	 * which members keep and forward an event.
	 */
	private static final Duration RETENTION = Duration.ofSeconds(35);

	private static final Duration PAUSE = Duration.ofSeconds(1);

	@Override
	public String id() {
		return "events";
	}

	@Override
	public String title() {
		return "Published events";
	}

	private static List<Integer> sizes(ExperimentScale scale) {
		return scale.pick(List.of(10, 100), List.of(10, 100, LARGE));
	}

	private static String group(int size, double loss) {
		return size + "/" + loss;
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (int size : sizes(scale)) {
			int events = scale.pick(20, (size < LARGE) ? 100 : 50);
			for (double loss : LOSSES) {
				MeasurementSupport.seeds(scale.pick(1, (size < LARGE) ? 4 : 2))
					.forEach((seed) -> jobs.add(new SimulationJob(group(size, loss), seed,
							(number, recorder) -> measure(size, loss, events, number, recorder))));
			}
			jobs.add(new SimulationJob(group(size, 0), 5, (seed, recorder) -> measureCost(size, seed, recorder)));
		}
		return jobs;
	}

	private static void measure(int size, double loss, int events, long seed, SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = cluster(size, loss, seed);
		List<Delivery> deliveries = new ArrayList<>();
		cluster.hear((receiver, event) -> deliveries.get(((Long) event.value()).intValue())
			.add(receiver, cluster.elapsed()));
		for (int event = 0; event < events; event++) {
			deliveries.add(new Delivery(cluster.elapsed()));
			cluster.publish(1 + random.nextInt(size), "event", event);
			MeasurementSupport.runWithJitter(cluster, PAUSE, random);
		}
		cluster.run(RETENTION);
		deliveries.forEach((delivery) -> delivery.record(size - 1, recorder));
	}

	private static SimulatedMesh cluster(int size, double loss, long seed) {
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(size)
			.seed(seed)
			.options(EngineConfiguration.ALL.options())
			.network(Link.LAN.withLoss(loss))
			.build()
			.allow(Invariant.NO_FALSE_DEATHS)
			.startJoined();
		cluster.run(Duration.ofSeconds(5));
		return cluster;
	}

	private static void measureCost(int size, long seed, SimulationJob.Recorder recorder) {
		SimulatedMesh cluster = cluster(size, 0, seed);
		Traffic idle = cluster.run(RETENTION).traffic();
		cluster.publish(1, "event", "x".repeat(100));
		Traffic busy = cluster.run(RETENTION).traffic();
		recorder.add(BYTES, (busy.totalBytes(Link.HEADERS) - idle.totalBytes(Link.HEADERS)) / (double) size);
		recorder.add(PACKETS, (busy.totalDatagrams() - idle.totalDatagrams()) / (double) size);
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"A random member publishes an [event](events.md) every 1 to 2 s. *Heard by all* is the time until every member has received an event, *reached* is the share of members that received it, and *heard twice* counts duplicate deliveries.");
		section.goals(goals(results, scale));
		List<List<String>> rows = new ArrayList<>();
		for (int size : sizes(scale)) {
			LOSSES.forEach((loss) -> rows.add(row(size, loss, results)));
		}
		section.excerpt(id(), (cells) -> cells.contains(ReportNumberFormat.percent(0.1)),
				List.of("N", "loss", "events", "heard by all: median, seconds", "p99", "reached", "heard twice"), rows);
		section.file("events-cost", List.of("N", PACKETS, BYTES),
				sizes(scale).stream()
					.map((size) -> List.of(ReportNumberFormat.count(size),
							ReportNumberFormat.count(Math.rint(results.sample(group(size, 0), PACKETS).mean())),
							ReportNumberFormat.count(Math.rint(results.sample(group(size, 0), BYTES).mean()))))
					.toList());
	}

	private static List<String> row(int size, double loss, ExperimentResults results) {
		String group = group(size, loss);
		SampleDistribution all = results.sample(group, TIME_TO_ALL);
		return List.of(ReportNumberFormat.count(size), ReportNumberFormat.percent(loss),
				ReportNumberFormat.count(all.size()), ReportNumberFormat.seconds(all.median()),
				ReportNumberFormat.seconds(all.p99()),
				ReportNumberFormat.fixed(100 * reached(List.of(group), results), 3) + " %",
				ReportNumberFormat.count(results.sample(group, DUPLICATES).sum()));
	}

	private static double reached(List<String> groups, ExperimentResults results) {
		return results.sample(groups, RECEIVED).sum() / results.sample(groups, OTHERS).sum();
	}

	private static PerformanceGoal[] goals(ExperimentResults results, ExperimentScale scale) {
		int largest = sizes(scale).get(sizes(scale).size() - 1);
		String group = group(largest, 0.1);
		String at = ", N = " + ReportNumberFormat.count(largest) + ", 10 % loss";
		double reached = reached(List.of(group), results);
		double twice = results.sample(results.groups(), DUPLICATES).sum();
		return new PerformanceGoal[] {
				PerformanceGoal.atMost("Event heard by all within 1 s (p99)" + at, 1,
						results.sample(group, TIME_TO_ALL).p99(), "s"),
				new PerformanceGoal("Event heard by at least 99.99 % of the others" + at,
						ReportNumberFormat.fixed(100 * reached, 3) + " %", reached >= 0.9999),
				PerformanceGoal.atMost("No event heard twice, at every N and loss", 0, twice, "times") };
	}

	/** Records which members received one event, and when. */
	private static final class Delivery {

		private final Duration published;

		private final Map<Integer, Duration> first = new HashMap<>();

		private int duplicates;

		Delivery(Duration published) {
			this.published = published;
		}

		void add(int receiver, Duration now) {
			if (this.first.putIfAbsent(receiver, now) != null) {
				this.duplicates++;
			}
		}

		void record(int others, SimulationJob.Recorder recorder) {
			recorder.count(RECEIVED, this.first.size());
			recorder.count(OTHERS, others);
			recorder.count(DUPLICATES, this.duplicates);
			Duration last = this.first.values().stream().max(Duration::compareTo).orElse(this.published);
			recorder.add(TIME_TO_ALL, (this.first.size() == others)
					? MeasurementSupport.seconds(last.minus(this.published)) : Double.POSITIVE_INFINITY);
		}

	}

}

package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;

import io.membership.test.Change;
import io.membership.test.Invariant;
import io.membership.test.SimulatedMesh;
import io.membership.test.report.LinePlot.Point;

import static io.membership.MemberStatus.DEAD;

/**
 * Repeats the experiment of the Lifeguard paper (arXiv:1707.00788 §V), which counts the
 * healthy members that are declared dead while other members are intermittently slow.
 * <p>
 * Some of the 100 members alternate between a slow phase of fixed length and a healthy
 * phase of 1 ms to 1 s (log-uniformly distributed). There are two kinds of slowness. In
 * the first, the member's inbound and outbound messages are held until the slow phase
 * ends, while its timers keep running. In the second, the whole process is paused, and
 * afterwards reads its buffered packets before it runs its timers. As in the paper, a
 * false positive is counted at each member that sees it.
 * <p>
 * The tables give means per run, over all numbers of slow members and all phase lengths.
 * Detection time is measured separately, by crashing a host in a cluster without slow
 * members.
 */
final class SlowMembersExperiment implements SimulationExperiment {

	static final int SIZE = 100;

	private static final List<Integer> COUNTS = List.of(2, 8, 32);

	private static final List<Duration> PAUSES = List.of(Duration.ofMillis(128), Duration.ofMillis(512),
			Duration.ofSeconds(2), Duration.ofSeconds(8), Duration.ofSeconds(32));

	/**
	 * The maximum time in milliseconds for which a slow member is healthy between two
	 * slow phases.
	 */
	private static final double MAX_HEALTHY_MILLIS = 1024;

	private static final Duration DURATION = Duration.ofMinutes(2);

	private static final String HEALTHY = "healthy at healthy";

	private static final String ANY = "healthy at any";

	private static final String SLOW = "slow at healthy";

	@Override
	public String id() {
		return "slow-members";
	}

	@Override
	public String title() {
		return "Slow members";
	}

	private static List<EngineConfiguration> settings() {
		List<EngineConfiguration> settings = new ArrayList<>(EngineConfiguration.allVariants());
		settings.addAll(List.of(EngineConfiguration.OFF.withScaling(), EngineConfiguration.ALL.withScaling()));
		return settings;
	}

	private static List<EngineConfiguration> mainSettings() {
		return settings().stream().filter(EngineConfiguration::isMain).toList();
	}

	private static List<Integer> counts(ExperimentScale scale) {
		return scale.pick(List.of(4, 16), COUNTS);
	}

	private static List<Duration> pauses(ExperimentScale scale) {
		return scale.pick(PAUSES.subList(2, 5), PAUSES);
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (EngineConfiguration setting : settings()) {
			for (SlowMemberMode slowness : SlowMemberMode.values()) {
				List<Long> seeds = MeasurementSupport
					.seeds(setting.equals(EngineConfiguration.ALL) ? scale.pick(1, 2) : 1);
				if (setting.isMain() || slowness == SlowMemberMode.MESSAGES_WAIT) {
					addRuns(jobs, slowness, setting, seeds, scale);
				}
			}
			MeasurementSupport.seeds(setting.isMain() ? scale.pick(2, 20) : 0)
				.forEach((seed) -> jobs.add(new SimulationJob(setting.name(), seed,
						(number, recorder) -> CrashDetectionMeasurement.measure(setting, SIZE, number, recorder))));
		}
		return jobs;
	}

	private static void addRuns(List<SimulationJob> jobs, SlowMemberMode slowness, EngineConfiguration setting,
			List<Long> seeds, ExperimentScale scale) {
		for (int count : counts(scale)) {
			for (Duration pause : pauses(scale)) {
				seeds.forEach((seed) -> jobs.add(new SimulationJob(group(slowness, setting, count, pause), seed,
						(number, recorder) -> measure(slowness, setting, count, pause, number, recorder))));
			}
		}
	}

	private static String group(SlowMemberMode slowness, EngineConfiguration setting, int count, Duration pause) {
		return slowness + "/" + setting.name() + "/" + count + "/" + pause.toMillis();
	}

	private static void measure(SlowMemberMode slowness, EngineConfiguration setting, int count, Duration pause,
			long seed, SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = SimulatedMesh.builder().size(SIZE).seed(seed).options(setting.options()).build();
		cluster.allow(Invariant.NO_FALSE_DEATHS).startJoined().run(Duration.ofSeconds(5));
		List<Integer> slow = MeasurementSupport.sample(count, MeasurementSupport.running(cluster), random);
		Duration end = cluster.elapsed().plus(DURATION);
		slow.forEach((member) -> slowDown(cluster, slowness, member, pause, end, random));
		List<Change> deaths = cluster.run(DURATION).changes((change) -> change.status() == DEAD);
		Predicate<Change> ofHealthy = (death) -> !slow.contains(death.subject());
		Predicate<Change> atHealthy = (death) -> !slow.contains(death.observer());
		recorder.count(HEALTHY, deaths.stream().filter(ofHealthy.and(atHealthy)).count());
		recorder.count(ANY, deaths.stream().filter(ofHealthy).count());
		recorder.count(SLOW, deaths.stream().filter(atHealthy.and(ofHealthy.negate())).count());
	}

	/**
	 * Alternates a member between slow phases and short healthy phases of random length.
	 */
	private static void slowDown(SimulatedMesh cluster, SlowMemberMode slowness, int member, Duration pause,
			Duration end, SplittableRandom random) {
		if (cluster.elapsed().compareTo(end) < 0) {
			slowness.applyTo(cluster, member, pause);
			double runMillis = Math.pow(MAX_HEALTHY_MILLIS, random.nextDouble());
			cluster.after(pause.plusNanos((long) (runMillis * 1e6)),
					(now) -> slowDown(now, slowness, member, pause, end, random));
		}
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"Some of 100 members are intermittently slow for 120 s, as in [Lifeguard](https://arxiv.org/abs/1707.00788)'s experiment. The first two result columns count false positives for two kinds of slowness. In *messages wait*, a member's packets are delayed while its timers keep running. In *the process stands still*, the whole process is paused. The last two columns show the time until the first member and all members detect a crash, in a cluster without slow members.");
		section.goals(falsePositiveGoal(results, scale), detectionTimeGoal(results, "dead.first", "first"),
				detectionTimeGoal(results, "dead.all", "full"));
		section.excerpt(id(), (cells) -> !cells.get(0).contains("log10"),
				List.of("", "false positives per run: messages wait", "the process stands still",
						"a crash is known to one, median seconds", "to all"),
				mainSettings().stream()
					.map((setting) -> List.of(setting.name(),
							ReportNumberFormat
								.count(perRun(SlowMemberMode.MESSAGES_WAIT, setting, HEALTHY, results, scale)),
							ReportNumberFormat
								.count(perRun(SlowMemberMode.STANDS_STILL, setting, HEALTHY, results, scale)),
							ReportNumberFormat.seconds(results.sample(setting.name(), "dead.first").median()),
							ReportNumberFormat.seconds(results.sample(setting.name(), "dead.all").median())))
					.toList());
		section.plot("slow-members", plot(results, scale));
		section.paragraph("In the plot, a point on the lower edge represents zero.");
	}

	@Override
	public void writeDetails(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.file(id() + "-details",
				List.of("", "false positives at all members: messages wait", "the process stands still",
						"slow members dead at healthy ones: messages wait", "the process stands still",
						"crash known to one, p99", "to all, p99"),
				mainSettings().stream().map((setting) -> details(setting, results, scale)).toList());
		section.file("slow-members-false-positives", header(scale), grid(results, scale));
	}

	@Override
	public Map<String, String> effects(EngineConfiguration setting, ExperimentResults results, ExperimentScale scale) {
		return Map.of("false positives among slow members",
				ReportNumberFormat.count(perRun(SlowMemberMode.MESSAGES_WAIT, setting, HEALTHY, results, scale)));
	}

	private static List<List<String>> grid(ExperimentResults results, ExperimentScale scale) {
		return mainSettings().stream()
			.flatMap((setting) -> counts(scale).stream().map((count) -> cells(setting, count, results, scale)))
			.toList();
	}

	private static List<String> header(ExperimentScale scale) {
		List<String> header = new ArrayList<>(List.of("", "c"));
		pauses(scale).forEach(
				(pause) -> header.add("d = " + ReportNumberFormat.count(MeasurementSupport.seconds(pause)) + " s"));
		return header;
	}

	private static List<String> cells(EngineConfiguration setting, int count, ExperimentResults results,
			ExperimentScale scale) {
		List<String> cells = new ArrayList<>(List.of(setting.name(), String.valueOf(count)));
		pauses(scale).forEach((pause) -> cells.add(ReportNumberFormat
			.count(results.sample(group(SlowMemberMode.MESSAGES_WAIT, setting, count, pause), HEALTHY).mean())));
		return cells;
	}

	private static List<String> details(EngineConfiguration setting, ExperimentResults results, ExperimentScale scale) {
		List<String> row = new ArrayList<>(List.of(setting.name()));
		for (String metric : List.of(ANY, SLOW)) {
			for (SlowMemberMode slowness : SlowMemberMode.values()) {
				row.add(ReportNumberFormat.count(perRun(slowness, setting, metric, results, scale)));
			}
		}
		row.add(ReportNumberFormat.seconds(results.sample(setting.name(), "dead.first").p99()));
		row.add(ReportNumberFormat.seconds(results.sample(setting.name(), "dead.all").p99()));
		return row;
	}

	private static double perRun(SlowMemberMode slowness, EngineConfiguration setting, String metric,
			ExperimentResults results, ExperimentScale scale) {
		List<String> groups = new ArrayList<>();
		counts(scale)
			.forEach((count) -> pauses(scale).forEach((pause) -> groups.add(group(slowness, setting, count, pause))));
		return results.sample(groups, metric).mean();
	}

	private static LinePlot plot(ExperimentResults results, ExperimentScale scale) {
		LinePlot plot = new LinePlot("False positives while slow members delay their packets",
				"length of each slow phase in seconds, for all numbers of slow members",
				"per run of " + DURATION.toSeconds() + " s")
			.logarithmicX()
			.logarithmicY();
		for (EngineConfiguration setting : mainSettings()) {
			plot.line(setting.name(),
					pauses(scale).stream().map((pause) -> point(setting, pause, results, scale)).toList());
		}
		return plot;
	}

	private static Point point(EngineConfiguration setting, Duration pause, ExperimentResults results,
			ExperimentScale scale) {
		List<String> groups = counts(scale).stream()
			.map((count) -> group(SlowMemberMode.MESSAGES_WAIT, setting, count, pause))
			.toList();
		return new Point(MeasurementSupport.seconds(pause), results.sample(groups, HEALTHY).mean());
	}

	private static PerformanceGoal falsePositiveGoal(ExperimentResults results, ExperimentScale scale) {
		double off = perRun(SlowMemberMode.MESSAGES_WAIT, EngineConfiguration.OFF.withScaling(), HEALTHY, results,
				scale);
		double all = perRun(SlowMemberMode.MESSAGES_WAIT, EngineConfiguration.ALL.withScaling(), HEALTHY, results,
				scale);
		double offDefault = perRun(SlowMemberMode.MESSAGES_WAIT, EngineConfiguration.OFF, HEALTHY, results, scale);
		double allDefault = perRun(SlowMemberMode.MESSAGES_WAIT, EngineConfiguration.ALL, HEALTHY, results, scale);
		return new PerformanceGoal("Slow members: at least 50 times fewer false positives at healthy members, log10(N)",
				ReportNumberFormat.count(off) + " off, " + ReportNumberFormat.count(all) + " all on: " + ratio(off, all)
						+ " (at the default timeout " + ReportNumberFormat.count(offDefault) + " and "
						+ ReportNumberFormat.count(allDefault) + ": " + ratio(offDefault, allDefault) + ")",
				off > 0 && off >= 50 * all);
	}

	private static String ratio(double off, double all) {
		return (all > 0) ? ReportNumberFormat.count(off / all) + " times" : "none left";
	}

	private static PerformanceGoal detectionTimeGoal(ExperimentResults results, String metric, String name) {
		double off = results.sample(EngineConfiguration.OFF.withScaling().name(), metric).median();
		double all = results.sample(EngineConfiguration.ALL.withScaling().name(), metric).median();
		return new PerformanceGoal(
				"Slow members: median of " + name + " detection at most 1.1 times that of SWIM, log10(N)",
				ReportNumberFormat.seconds(off) + " s off, " + ReportNumberFormat.seconds(all) + " s all on: "
						+ ReportNumberFormat.fixed(all / off, 2) + " times",
				all <= 1.1 * off);
	}

}

package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiFunction;

import io.membership.test.Change;
import io.membership.test.Invariant;
import io.membership.test.SimulatedMesh;

import static io.membership.MemberStatus.DEAD;

/**
 * Measures the effect of random pauses at every member, like those caused by garbage
 * collection.
 * <p>
 * A death counts as unexplained if the member was not paused in the preceding 10 s. The
 * recovery time is the time from the end of a pause until all members see the member
 * alive again, or 0 if no member noticed the pause. It ignores members that are paused
 * themselves within the next 20 s. A pause is not evaluated if the same member pauses
 * again soon afterwards.
 */
final class GcPauseExperiment implements SimulationExperiment {

	private static final int SIZE = 100;

	private static final Duration DURATION = Duration.ofMinutes(10);

	private static final double MEAN_SECONDS_BETWEEN = 60;

	/** A death is attributed to a pause if it follows within this time. */
	private static final Duration ATTRIBUTION_WINDOW = Duration.ofSeconds(10);

	private static final String PAUSES = "pauses";

	private static final String DEATHS = "deaths";

	private static final String UNEXPLAINED = "unexplained deaths";

	private static final String RECOVERY = "recovery";

	private static final double RECOVERY_GOAL_SECONDS = 3;

	/** The distribution of the pause length. */
	private enum PauseLength {

		SHORT("up to 2 s") {

			@Override
			Duration draw(SplittableRandom random) {
				return Duration.ofMillis(random.nextLong(100, 2001));
			}

		},

		LONG("5 s") {

			@Override
			Duration draw(SplittableRandom random) {
				return Duration.ofSeconds(5);
			}

		};

		private final String description;

		PauseLength(String description) {
			this.description = description;
		}

		abstract Duration draw(SplittableRandom random);

	}

	@Override
	public String id() {
		return "pauses";
	}

	@Override
	public String title() {
		return "Pauses";
	}

	private static List<EngineConfiguration> settings() {
		List<EngineConfiguration> settings = new ArrayList<>(EngineConfiguration.allVariants());
		settings.add(EngineConfiguration.OFF.withScaling());
		settings.add(EngineConfiguration.ALL.withScaling());
		return settings;
	}

	private static List<EngineConfiguration> mainSettings() {
		return settings().stream().filter(EngineConfiguration::isMain).toList();
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (PauseLength length : PauseLength.values()) {
			for (EngineConfiguration setting : settings()) {
				MeasurementSupport.seeds(setting.isMain() ? scale.pick(1, 3) : 1)
					.forEach((seed) -> jobs.add(new SimulationJob(group(length, setting), seed,
							(number, recorder) -> measure(length, setting, number, recorder))));
			}
		}
		return jobs;
	}

	private static String group(PauseLength length, EngineConfiguration setting) {
		return length + "/" + setting.name();
	}

	private static void measure(PauseLength length, EngineConfiguration setting, long seed,
			SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh cluster = SimulatedMesh.builder().size(SIZE).seed(seed).options(setting.options()).build();
		cluster.allow(Invariant.NO_FALSE_DEATHS).startJoined().run(Duration.ofSeconds(20));
		PauseRecoveryLog log = new PauseRecoveryLog(SIZE);
		for (int member = 1; member <= SIZE; member++) {
			schedule(cluster, member, length, random, log);
		}
		List<Change> changes = cluster.run(DURATION).changes((change) -> true);
		recorder.count(PAUSES, log.size());
		recorder.count(DEATHS, changes.stream().filter((change) -> change.status() == DEAD).count());
		recorder.count(UNEXPLAINED,
				changes.stream()
					.filter((change) -> change.status() == DEAD
							&& !log.wasPaused(change.subject(), change.at().minus(ATTRIBUTION_WINDOW), change.at()))
					.count());
		log.recoveries(changes, DURATION).forEach((time) -> recorder.add(RECOVERY, time));
	}

	/** Schedules all pauses of a member, with exponentially distributed intervals. */
	private static void schedule(SimulatedMesh cluster, int member, PauseLength length, SplittableRandom random,
			PauseRecoveryLog log) {
		double at = 0;
		while (true) {
			at += -MEAN_SECONDS_BETWEEN * Math.log(1 - random.nextDouble());
			Duration from = Duration.ofNanos((long) (at * 1e9));
			Duration pause = length.draw(random);
			at += MeasurementSupport.seconds(pause);
			if (from.plus(pause).compareTo(DURATION) > 0) {
				return;
			}
			log.add(member, from, from.plus(pause));
			cluster.after(from, (now) -> now.freeze(member, pause));
		}
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"For 10 minutes, each of 100 members pauses about once a minute. A death is counted once for each member that sees it. A pause of 5 s exceeds the suspect timeout, and with extensions the resulting report reaches more members before it is refuted. The last two columns show the time from the end of a pause until all members see the paused member as alive.");
		SampleDistribution deaths = results.sample(group(PauseLength.SHORT, EngineConfiguration.ALL), DEATHS);
		SampleDistribution unexplained = results.sample(group(PauseLength.LONG, EngineConfiguration.ALL), UNEXPLAINED);
		SampleDistribution recovery = results.sample(group(PauseLength.LONG, EngineConfiguration.ALL), RECOVERY);
		section.goals(
				new PerformanceGoal("Pauses up to 2 s: nobody is ever dead, all on",
						ReportNumberFormat.count(deaths.sum()) + " deaths (off: "
								+ ReportNumberFormat.count(
										results.sample(group(PauseLength.SHORT, EngineConfiguration.OFF), DEATHS).sum())
								+ ")",
						deaths.sum() == 0),
				new PerformanceGoal("Pauses of 5 s: only the paused member is dead, all on",
						ReportNumberFormat.count(unexplained.sum()) + " unexplained deaths (off: " + ReportNumberFormat
							.count(results.sample(group(PauseLength.LONG, EngineConfiguration.OFF), UNEXPLAINED).sum())
								+ ")",
						unexplained.sum() == 0),
				new PerformanceGoal("Pauses of 5 s: alive everywhere at most 3 s after waking, all on",
						"p99 " + ReportNumberFormat.seconds(recovery.p99()) + " s, max "
								+ ReportNumberFormat.seconds(recovery.max()) + " s, "
								+ ReportNumberFormat.percent(recovery.shareUpTo(RECOVERY_GOAL_SECONDS)) + " within 3 s",
						recovery.max() <= RECOVERY_GOAL_SECONDS));
		section.excerpt(id(), (cells) -> !cells.get(1).contains("log10"),
				List.of("pauses", "", "deaths per run", "alive again, seconds: p99", "largest"),
				rows(mainSettings(), (length, setting) -> {
					SampleDistribution times = results.sample(group(length, setting), RECOVERY);
					return List.of(ReportNumberFormat.count(results.sample(group(length, setting), DEATHS).mean()),
							ReportNumberFormat.seconds(times.p99()), ReportNumberFormat.seconds(times.max()));
				}));
		LinePlot plot = new LinePlot("Recovery after pauses of 5 s",
				"seconds from resuming until all members see the member as alive", "% of pauses");
		settings().forEach((setting) -> plot.distribution(setting.name(),
				results.sample(group(PauseLength.LONG, setting), RECOVERY)));
		section.plot("pauses", plot);
	}

	@Override
	public void writeDetails(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.file(id() + "-details",
				List.of("pauses", "", "unexplained deaths per run", "pauses that nobody noticed",
						"alive again after the others, median seconds"),
				rows(mainSettings(), (length, setting) -> details(group(length, setting), results)));
	}

	@Override
	public Map<String, String> effects(EngineConfiguration setting, ExperimentResults results, ExperimentScale scale) {
		Map<String, String> effects = new LinkedHashMap<>();
		effects.put("deaths by pauses " + PauseLength.SHORT.description,
				ReportNumberFormat.count(results.sample(group(PauseLength.SHORT, setting), DEATHS).mean()));
		effects.put("alive again after pauses of " + PauseLength.LONG.description + ", p99",
				ReportNumberFormat.seconds(results.sample(group(PauseLength.LONG, setting), RECOVERY).p99()));
		return effects;
	}

	private static List<List<String>> rows(List<EngineConfiguration> settings,
			BiFunction<PauseLength, EngineConfiguration, List<String>> cells) {
		List<List<String>> rows = new ArrayList<>();
		for (PauseLength length : PauseLength.values()) {
			for (EngineConfiguration setting : settings) {
				List<String> row = new ArrayList<>(List.of(length.description, setting.name()));
				row.addAll(cells.apply(length, setting));
				rows.add(row);
			}
		}
		return rows;
	}

	private static List<String> details(String group, ExperimentResults results) {
		SampleDistribution recovery = results.sample(group, RECOVERY);
		List<Double> noticed = new ArrayList<>();
		for (double time : recovery.values()) {
			if (time > 0) {
				noticed.add(time);
			}
		}
		return List.of(ReportNumberFormat.count(results.sample(group, UNEXPLAINED).mean()),
				ReportNumberFormat.percent(recovery.shareUpTo(0)),
				ReportNumberFormat.seconds(SampleDistribution.of(noticed).median()));
	}

}

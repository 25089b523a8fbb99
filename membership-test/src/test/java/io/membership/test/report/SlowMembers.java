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
 * Of the 100 members, c members alternate between being slow for a time d and healthy for
 * 1 ms to 1 s (log-uniformly distributed). <em>Messages wait</em> means that a slow
 * member's inbound and outbound messages are held until the end of d, while its timers
 * keep running. A paused process, in contrast, reads its buffered packets before it runs
 * its timers. As in the paper, a false positive is counted at each member that sees it.
 * <p>
 * The tables give means per run over all c and d. Detection time is measured separately,
 * by crashing a host in a cluster without slow members.
 */
final class SlowMembers implements Experiment {

	static final int SIZE = 100;

	private static final List<Integer> COUNTS = List.of(2, 8, 32);

	private static final List<Duration> PAUSES = List.of(Duration.ofMillis(128), Duration.ofMillis(512),
			Duration.ofSeconds(2), Duration.ofSeconds(8), Duration.ofSeconds(32));

	/**
	 * The maximum time in milliseconds for which a slow member is healthy between two
	 * slow phases.
	 */
	private static final double LONGEST_RUN = 1024;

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

	private static List<EngineSetting> settings() {
		List<EngineSetting> settings = new ArrayList<>(EngineSetting.each());
		settings.addAll(List.of(EngineSetting.OFF.scaledUp(), EngineSetting.ALL.scaledUp()));
		return settings;
	}

	private static List<EngineSetting> mainSettings() {
		return settings().stream().filter(EngineSetting::isMain).toList();
	}

	private static List<Integer> counts(Scale scale) {
		return scale.pick(List.of(4, 16), COUNTS);
	}

	private static List<Duration> pauses(Scale scale) {
		return scale.pick(PAUSES.subList(2, 5), PAUSES);
	}

	@Override
	public List<Job> jobs(Scale scale) {
		List<Job> jobs = new ArrayList<>();
		for (EngineSetting setting : settings()) {
			for (Slowness slowness : Slowness.values()) {
				List<Long> seeds = Measuring.seeds(setting.equals(EngineSetting.ALL) ? scale.pick(1, 2) : 1);
				if (setting.isMain() || slowness == Slowness.MESSAGES_WAIT) {
					addRuns(jobs, slowness, setting, seeds, scale);
				}
			}
			Measuring.seeds(setting.isMain() ? scale.pick(2, 20) : 0)
				.forEach((seed) -> jobs.add(new Job(setting.name(), seed,
						(number, recorder) -> Detection.measure(setting, SIZE, number, recorder))));
		}
		return jobs;
	}

	private static void addRuns(List<Job> jobs, Slowness slowness, EngineSetting setting, List<Long> seeds,
			Scale scale) {
		for (int count : counts(scale)) {
			for (Duration pause : pauses(scale)) {
				seeds.forEach((seed) -> jobs.add(new Job(group(slowness, setting, count, pause), seed,
						(number, recorder) -> measure(slowness, setting, count, pause, number, recorder))));
			}
		}
	}

	private static String group(Slowness slowness, EngineSetting setting, int count, Duration pause) {
		return slowness + "/" + setting.name() + "/" + count + "/" + pause.toMillis();
	}

	private static void measure(Slowness slowness, EngineSetting setting, int count, Duration pause, long seed,
			Job.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		SimulatedMesh mesh = SimulatedMesh.builder().size(SIZE).seed(seed).options(setting.options()).build();
		mesh.allow(Invariant.NO_FALSE_DEATHS).startJoined().run(Duration.ofSeconds(5));
		List<Integer> slow = Measuring.draw(count, Measuring.running(mesh), random);
		Duration end = mesh.elapsed().plus(DURATION);
		slow.forEach((member) -> slowDown(mesh, slowness, member, pause, end, random));
		List<Change> deaths = mesh.run(DURATION).changes((change) -> change.status() == DEAD);
		Predicate<Change> ofHealthy = (death) -> !slow.contains(death.subject());
		Predicate<Change> atHealthy = (death) -> !slow.contains(death.observer());
		recorder.count(HEALTHY, deaths.stream().filter(ofHealthy.and(atHealthy)).count());
		recorder.count(ANY, deaths.stream().filter(ofHealthy).count());
		recorder.count(SLOW, deaths.stream().filter(atHealthy.and(ofHealthy.negate())).count());
	}

	/**
	 * Alternates a member between slow phases and short healthy phases of random length.
	 */
	private static void slowDown(SimulatedMesh mesh, Slowness slowness, int member, Duration pause, Duration end,
			SplittableRandom random) {
		if (mesh.elapsed().compareTo(end) < 0) {
			slowness.happenTo(mesh, member, pause);
			double runMillis = Math.pow(LONGEST_RUN, random.nextDouble());
			mesh.after(pause.plusNanos((long) (runMillis * 1e6)),
					(now) -> slowDown(now, slowness, member, pause, end, random));
		}
	}

	@Override
	public void write(Results results, Scale scale, Section section) {
		section.paragraph(
				"Some of 100 members are intermittently slow for 120 s, as in [Lifeguard](https://arxiv.org/abs/1707.00788)'s experiment.");
		section.goals(fewer(results, scale), asFast(results, "dead.first", "first"),
				asFast(results, "dead.all", "full"));
		section.excerpt(id(), (cells) -> !cells.get(0).contains("log10"),
				List.of("", "false positives per run: messages wait", "the process stands still",
						"a crash is known to one, median seconds", "to all"),
				mainSettings().stream()
					.map((setting) -> List.of(setting.name(),
							Numbers.count(perRun(Slowness.MESSAGES_WAIT, setting, HEALTHY, results, scale)),
							Numbers.count(perRun(Slowness.STANDS_STILL, setting, HEALTHY, results, scale)),
							Numbers.seconds(results.sample(setting.name(), "dead.first").median()),
							Numbers.seconds(results.sample(setting.name(), "dead.all").median())))
					.toList());
		section.plot("slow-members", plot(results, scale));
		section.paragraph("A point at the lower edge is zero.");
	}

	@Override
	public void writeDetails(Results results, Scale scale, Section section) {
		section.file(id() + "-details",
				List.of("", "false positives at all members: messages wait", "the process stands still",
						"slow members dead at healthy ones: messages wait", "the process stands still",
						"crash known to one, p99", "to all, p99"),
				mainSettings().stream().map((setting) -> details(setting, results, scale)).toList());
		section.file("slow-members-false-positives", header(scale), grid(results, scale));
	}

	@Override
	public Map<String, String> effects(EngineSetting setting, Results results, Scale scale) {
		return Map.of("false positives among slow members",
				Numbers.count(perRun(Slowness.MESSAGES_WAIT, setting, HEALTHY, results, scale)));
	}

	private static List<List<String>> grid(Results results, Scale scale) {
		return mainSettings().stream()
			.flatMap((setting) -> counts(scale).stream().map((count) -> cells(setting, count, results, scale)))
			.toList();
	}

	private static List<String> header(Scale scale) {
		List<String> header = new ArrayList<>(List.of("", "c"));
		pauses(scale).forEach((pause) -> header.add("d = " + Numbers.count(Measuring.seconds(pause)) + " s"));
		return header;
	}

	private static List<String> cells(EngineSetting setting, int count, Results results, Scale scale) {
		List<String> cells = new ArrayList<>(List.of(setting.name(), String.valueOf(count)));
		pauses(scale).forEach((pause) -> cells
			.add(Numbers.count(results.sample(group(Slowness.MESSAGES_WAIT, setting, count, pause), HEALTHY).mean())));
		return cells;
	}

	private static List<String> details(EngineSetting setting, Results results, Scale scale) {
		List<String> row = new ArrayList<>(List.of(setting.name()));
		for (String metric : List.of(ANY, SLOW)) {
			for (Slowness slowness : Slowness.values()) {
				row.add(Numbers.count(perRun(slowness, setting, metric, results, scale)));
			}
		}
		row.add(Numbers.seconds(results.sample(setting.name(), "dead.first").p99()));
		row.add(Numbers.seconds(results.sample(setting.name(), "dead.all").p99()));
		return row;
	}

	private static double perRun(Slowness slowness, EngineSetting setting, String metric, Results results,
			Scale scale) {
		List<String> groups = new ArrayList<>();
		counts(scale)
			.forEach((count) -> pauses(scale).forEach((pause) -> groups.add(group(slowness, setting, count, pause))));
		return results.sample(groups, metric).mean();
	}

	private static LinePlot plot(Results results, Scale scale) {
		LinePlot plot = new LinePlot("False positives at healthy members, messages wait",
				"d in seconds, all c together", "per run of " + DURATION.toSeconds() + " s")
			.logarithmicX()
			.logarithmicY();
		for (EngineSetting setting : mainSettings()) {
			plot.line(setting.name(),
					pauses(scale).stream().map((pause) -> point(setting, pause, results, scale)).toList());
		}
		return plot;
	}

	private static Point point(EngineSetting setting, Duration pause, Results results, Scale scale) {
		List<String> groups = counts(scale).stream()
			.map((count) -> group(Slowness.MESSAGES_WAIT, setting, count, pause))
			.toList();
		return new Point(Measuring.seconds(pause), results.sample(groups, HEALTHY).mean());
	}

	private static Goal fewer(Results results, Scale scale) {
		double off = perRun(Slowness.MESSAGES_WAIT, EngineSetting.OFF.scaledUp(), HEALTHY, results, scale);
		double all = perRun(Slowness.MESSAGES_WAIT, EngineSetting.ALL.scaledUp(), HEALTHY, results, scale);
		double offDefault = perRun(Slowness.MESSAGES_WAIT, EngineSetting.OFF, HEALTHY, results, scale);
		double allDefault = perRun(Slowness.MESSAGES_WAIT, EngineSetting.ALL, HEALTHY, results, scale);
		return new Goal("Slow members: at least 50 times fewer false positives at healthy members, log10(N)",
				Numbers.count(off) + " off, " + Numbers.count(all) + " all on: " + ratio(off, all)
						+ " (at the default timeout " + Numbers.count(offDefault) + " and " + Numbers.count(allDefault)
						+ ": " + ratio(offDefault, allDefault) + ")",
				off > 0 && off >= 50 * all);
	}

	private static String ratio(double off, double all) {
		return (all > 0) ? Numbers.count(off / all) + " times" : "none left";
	}

	private static Goal asFast(Results results, String metric, String name) {
		double off = results.sample(EngineSetting.OFF.scaledUp().name(), metric).median();
		double all = results.sample(EngineSetting.ALL.scaledUp().name(), metric).median();
		return new Goal("Slow members: median of " + name + " detection at most 1.1 times that of SWIM, log10(N)",
				Numbers.seconds(off) + " s off, " + Numbers.seconds(all) + " s all on: " + Numbers.fixed(all / off, 2)
						+ " times",
				all <= 1.1 * off);
	}

}

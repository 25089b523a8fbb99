package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.test.Change;
import io.membership.test.Invariant;
import io.membership.test.Link;
import io.membership.test.SimulatedMesh;
import io.membership.test.report.LinePlot.Point;
import org.jspecify.annotations.Nullable;

import static io.membership.MemberStatus.DEAD;

/**
 * Repeats the experiments of the Rapid paper (ATC 2018 §7), in which a few members lose
 * most of their inbound packets.
 * <p>
 * With one-way loss, a faulty member alternates between receiving nothing for 20 s and
 * everything for 20 s. With ingress loss, it constantly loses four of five packets. The
 * experiment also counts the healthy members that any other healthy member declared dead.
 */
final class LossyMembersExperiment implements SimulationExperiment {

	/** The length of each on and off phase of the one-way loss, in seconds. */
	private static final int HALF_CYCLE = 20;

	private static final double INGRESS_LOSS = 0.8;

	private static final String PAIRS = "healthy dead at healthy";

	private static final String MEMBERS = "healthy ever dead at a healthy";

	private static final String FAULTY = "faulty ever dead at a healthy";

	private static final String CHANGES = "changes of status";

	private static final String DEAD_AT = "dead at ";

	/** The fault that is injected into the faulty members. */
	private enum Fault {

		FLIPPING("one-way loss, 20 s on, 20 s off"), LOSSY("80 % ingress loss");

		private final String description;

		Fault(String description) {
			this.description = description;
		}

		@Nullable Link ingress(int second) {
			if (this == LOSSY) {
				return Link.LAN.withLoss(INGRESS_LOSS);
			}
			return (second / HALF_CYCLE % 2 == 0) ? Link.LAN.withLoss(1) : null;
		}

	}

	@Override
	public String id() {
		return "lossy-members";
	}

	@Override
	public String title() {
		return "Members with inbound packet loss";
	}

	private static int size(ExperimentScale scale) {
		return scale.pick(200, 1000);
	}

	private static int seconds(ExperimentScale scale) {
		return scale.pick(80, 160);
	}

	private static List<EngineConfiguration> settings() {
		return List.of(EngineConfiguration.OFF, EngineConfiguration.OFF.withScaling(), EngineConfiguration.ALL,
				EngineConfiguration.ALL.withScaling());
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (Fault fault : Fault.values()) {
			for (EngineConfiguration setting : settings()) {
				MeasurementSupport.seeds(setting.equals(EngineConfiguration.ALL) ? scale.pick(1, 2) : 1)
					.forEach((seed) -> jobs.add(new SimulationJob(group(fault, setting), seed,
							(number, recorder) -> measure(fault, setting, scale, number, recorder))));
			}
		}
		return jobs;
	}

	private static String group(Fault fault, EngineConfiguration setting) {
		return fault + "/" + setting.name();
	}

	private static void measure(Fault fault, EngineConfiguration setting, ExperimentScale scale, long seed,
			SimulationJob.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		int size = size(scale);
		SimulatedMesh cluster = SimulatedMesh.builder().size(size).seed(seed).options(setting.options()).build();
		cluster.allow(Invariant.NO_FALSE_DEATHS).startJoined().run(Duration.ofSeconds(10));
		List<Integer> faulty = MeasurementSupport.sample(size / 100, MeasurementSupport.running(cluster), random);
		List<Change> changes = new ArrayList<>();
		for (int second = 0; second < seconds(scale); second++) {
			Link ingress = fault.ingress(second);
			faulty.forEach((member) -> cluster.network().into(member, ingress));
			changes.addAll(cluster.run(Duration.ofSeconds(1)).changes((change) -> !faulty.contains(change.observer())));
			recorder.add(DEAD_AT + (second + 1), shareDead(cluster, faulty));
		}
		Set<Integer> healthyDead = new HashSet<>();
		Set<Integer> faultyDead = new HashSet<>();
		int pairs = 0;
		for (Change change : changes) {
			if (change.status() == DEAD) {
				boolean ofFaulty = faulty.contains(change.subject());
				(ofFaulty ? faultyDead : healthyDead).add(change.subject());
				pairs += ofFaulty ? 0 : 1;
			}
		}
		recorder.count(PAIRS, pairs);
		recorder.count(MEMBERS, healthyDead.size());
		recorder.add(FAULTY, (double) faultyDead.size() / faulty.size());
		recorder.add(CHANGES, (double) changes.size() / (size - faulty.size()));
	}

	/**
	 * Returns the fraction of pairs of a healthy and a faulty member in which the healthy
	 * member sees the faulty member dead.
	 */
	private static double shareDead(SimulatedMesh cluster, List<Integer> faulty) {
		return IntStream.rangeClosed(1, cluster.size())
			.filter((observer) -> !faulty.contains(observer))
			.mapToLong((observer) -> faulty.stream()
				.map((subject) -> cluster.views().status(observer, subject))
				.filter((status) -> status == MemberStatus.DEAD)
				.count())
			.average()
			.orElse(Double.NaN) / faulty.size();
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph("In a cluster of %d members, 1 %% of the members lose inbound packets for %d s."
			.formatted(size(scale), seconds(scale)));
		List<PerformanceGoal> goals = new ArrayList<>();
		for (Fault fault : Fault.values()) {
			SampleDistribution pairs = results.sample(group(fault, EngineConfiguration.ALL), PAIRS);
			SampleDistribution off = results.sample(group(fault, EngineConfiguration.OFF), PAIRS);
			goals.add(new PerformanceGoal(
					"Lossy members, " + fault.description + ": no healthy member is dead in a healthy view, all on",
					ReportNumberFormat.count(pairs.sum()) + " views (off: " + ReportNumberFormat.count(off.sum()) + ")",
					!pairs.isEmpty() && pairs.sum() == 0));
		}
		section.goals(goals.toArray(PerformanceGoal[]::new));
		section.excerpt(id(), (cells) -> !cells.get(1).contains("log10"),
				List.of("fault", "", "false positives", "changes of status that a healthy member sees"),
				rows((fault, setting) -> List.of(
						ReportNumberFormat.count(results.sample(group(fault, setting), PAIRS).sum()),
						ReportNumberFormat.count(results.sample(group(fault, setting), CHANGES).mean()))));
		for (Fault fault : Fault.values()) {
			section.plot("lossy-members-" + fault.name().toLowerCase(Locale.ROOT), plot(fault, results, scale));
		}
	}

	@Override
	public void writeDetails(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.file(id() + "-details",
				List.of("fault", "", "healthy members concerned", "faulty ones ever dead",
						"faulty ones dead at the end, share of healthy views"),
				rows((fault, setting) -> List.of(
						ReportNumberFormat.count(results.sample(group(fault, setting), MEMBERS).sum()),
						ReportNumberFormat.percent(results.sample(group(fault, setting), FAULTY).mean()),
						ReportNumberFormat
							.percent(results.sample(group(fault, setting), DEAD_AT + seconds(scale)).mean()))));
	}

	private static List<List<String>> rows(BiFunction<Fault, EngineConfiguration, List<String>> cells) {
		List<List<String>> rows = new ArrayList<>();
		for (Fault fault : Fault.values()) {
			for (EngineConfiguration setting : settings()) {
				List<String> row = new ArrayList<>(List.of(fault.description, setting.name()));
				row.addAll(cells.apply(fault, setting));
				rows.add(row);
			}
		}
		return rows;
	}

	private static LinePlot plot(Fault fault, ExperimentResults results, ExperimentScale scale) {
		LinePlot plot = new LinePlot("Faulty members declared dead: " + fault.description, "seconds",
				"% dead in healthy members' lists");
		for (EngineConfiguration setting : settings()) {
			plot.line(setting.name(),
					IntStream.rangeClosed(1, seconds(scale))
						.mapToObj((second) -> new Point(second,
								100 * results.sample(group(fault, setting), DEAD_AT + second).mean()))
						.toList());
		}
		return plot;
	}

}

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
 * everything for 20 s. With ingress loss, it constantly loses four of five packets.
 * <em>Concerned</em> counts the healthy members that any healthy member ever declared
 * dead.
 */
final class LossyMembers implements Experiment {

	/** The length of each on and off phase of the one-way loss, in seconds. */
	private static final int HALF_CYCLE = 20;

	private static final double HEAVY = 0.8;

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
				return Link.LAN.withLoss(HEAVY);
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

	private static int size(Scale scale) {
		return scale.pick(200, 1000);
	}

	private static int seconds(Scale scale) {
		return scale.pick(80, 160);
	}

	private static List<EngineSetting> settings() {
		return List.of(EngineSetting.OFF, EngineSetting.OFF.scaledUp(), EngineSetting.ALL,
				EngineSetting.ALL.scaledUp());
	}

	@Override
	public List<Job> jobs(Scale scale) {
		List<Job> jobs = new ArrayList<>();
		for (Fault fault : Fault.values()) {
			for (EngineSetting setting : settings()) {
				Measuring.seeds(setting.equals(EngineSetting.ALL) ? scale.pick(1, 2) : 1)
					.forEach((seed) -> jobs.add(new Job(group(fault, setting), seed,
							(number, recorder) -> measure(fault, setting, scale, number, recorder))));
			}
		}
		return jobs;
	}

	private static String group(Fault fault, EngineSetting setting) {
		return fault + "/" + setting.name();
	}

	private static void measure(Fault fault, EngineSetting setting, Scale scale, long seed, Job.Recorder recorder) {
		SplittableRandom random = new SplittableRandom(seed);
		int size = size(scale);
		SimulatedMesh mesh = SimulatedMesh.builder().size(size).seed(seed).options(setting.options()).build();
		mesh.allow(Invariant.NO_FALSE_DEATHS).startJoined().run(Duration.ofSeconds(10));
		List<Integer> faulty = Measuring.draw(size / 100, Measuring.running(mesh), random);
		List<Change> changes = new ArrayList<>();
		for (int second = 0; second < seconds(scale); second++) {
			Link ingress = fault.ingress(second);
			faulty.forEach((member) -> mesh.network().into(member, ingress));
			changes.addAll(mesh.run(Duration.ofSeconds(1)).changes((change) -> !faulty.contains(change.observer())));
			recorder.add(DEAD_AT + (second + 1), shareDead(mesh, faulty));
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
	private static double shareDead(SimulatedMesh mesh, List<Integer> faulty) {
		return IntStream.rangeClosed(1, mesh.size())
			.filter((observer) -> !faulty.contains(observer))
			.mapToLong((observer) -> faulty.stream()
				.map((subject) -> mesh.views().status(observer, subject))
				.filter((status) -> status == MemberStatus.DEAD)
				.count())
			.average()
			.orElse(Double.NaN) / faulty.size();
	}

	@Override
	public void write(Results results, Scale scale, Section section) {
		section.paragraph("In a cluster of %d members, 1 %% of the members lose inbound packets for %d s."
			.formatted(size(scale), seconds(scale)));
		List<Goal> goals = new ArrayList<>();
		for (Fault fault : Fault.values()) {
			Distribution pairs = results.sample(group(fault, EngineSetting.ALL), PAIRS);
			Distribution off = results.sample(group(fault, EngineSetting.OFF), PAIRS);
			goals.add(new Goal(
					"Lossy members, " + fault.description + ": no healthy member is dead in a healthy view, all on",
					Numbers.count(pairs.sum()) + " views (off: " + Numbers.count(off.sum()) + ")",
					!pairs.isEmpty() && pairs.sum() == 0));
		}
		section.goals(goals.toArray(Goal[]::new));
		section.excerpt(id(), (cells) -> !cells.get(1).contains("log10"),
				List.of("fault", "", "false positives", "changes of status that a healthy member sees"),
				rows((fault, setting) -> List.of(Numbers.count(results.sample(group(fault, setting), PAIRS).sum()),
						Numbers.count(results.sample(group(fault, setting), CHANGES).mean()))));
		for (Fault fault : Fault.values()) {
			section.plot("lossy-members-" + fault.name().toLowerCase(Locale.ROOT), plot(fault, results, scale));
		}
	}

	@Override
	public void writeDetails(Results results, Scale scale, Section section) {
		section.file(id() + "-details",
				List.of("fault", "", "healthy members concerned", "faulty ones ever dead",
						"faulty ones dead at the end, share of healthy views"),
				rows((fault, setting) -> List.of(Numbers.count(results.sample(group(fault, setting), MEMBERS).sum()),
						Numbers.percent(results.sample(group(fault, setting), FAULTY).mean()),
						Numbers.percent(results.sample(group(fault, setting), DEAD_AT + seconds(scale)).mean()))));
	}

	private static List<List<String>> rows(BiFunction<Fault, EngineSetting, List<String>> cells) {
		List<List<String>> rows = new ArrayList<>();
		for (Fault fault : Fault.values()) {
			for (EngineSetting setting : settings()) {
				List<String> row = new ArrayList<>(List.of(fault.description, setting.name()));
				row.addAll(cells.apply(fault, setting));
				rows.add(row);
			}
		}
		return rows;
	}

	private static LinePlot plot(Fault fault, Results results, Scale scale) {
		LinePlot plot = new LinePlot("What becomes of the faulty: " + fault.description, "seconds",
				"% dead in healthy views");
		for (EngineSetting setting : settings()) {
			plot.line(setting.name(),
					IntStream.rangeClosed(1, seconds(scale))
						.mapToObj((second) -> new Point(second,
								100 * results.sample(group(fault, setting), DEAD_AT + second).mean()))
						.toList());
		}
		return plot;
	}

}

package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;

import io.membership.MemberStatus;
import io.membership.MembershipPreset;
import io.membership.test.Conditions;
import io.membership.test.Invariant;
import io.membership.test.Latency;
import io.membership.test.Link;
import io.membership.test.Outcome;
import io.membership.test.SimulatedMesh;

/**
 * Compares the presets {@code lan} and {@code wan} at different round-trip times between
 * two regions. The cluster first runs without faults, so every suspicion is a false
 * positive. Then one host crashes.
 */
final class TwoRegionExperiment implements SimulationExperiment {

	private static final int REGION_SIZE = 10;

	private static final List<Integer> ROUND_TRIPS = List.of(100, 150, 250, 300, 400, 1000);

	private static final List<String> SHOWN = List.of("150", "250", "300", "400");

	private static final List<MembershipPreset> PRESETS = List.of(MembershipPreset.LAN, MembershipPreset.WAN);

	private static final Duration IDLE_TIME = Duration.ofMinutes(2);

	private static final String SUSPICIONS = "wrong suspicions";

	private static final String DEATHS = "false positives";

	private static final String BYTES = "bytes per second";

	private static final String CRASH = "silent crash known to all, seconds";

	private static final List<String> METRICS = List.of(SUSPICIONS, DEATHS, BYTES, CRASH);

	@Override
	public String id() {
		return "regions";
	}

	@Override
	public String title() {
		return "Two regions";
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (int millis : ROUND_TRIPS) {
			for (MembershipPreset preset : PRESETS) {
				MeasurementSupport.seeds(scale.pick(1, 5))
					.forEach((number) -> jobs.add(new SimulationJob(millis + "/" + preset, number,
							(seed, recorder) -> measure(millis, preset, seed, recorder))));
			}
		}
		return jobs;
	}

	private static void measure(int millis, MembershipPreset preset, long seed, SimulationJob.Recorder recorder) {
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(2 * REGION_SIZE)
			.seed(seed)
			.options(preset.options())
			.build();
		Duration oneWay = Duration.ofMillis(millis / 2);
		Duration jitter = oneWay.dividedBy(10);
		Link far = Link.LAN.withLatency(Latency.uniform(oneWay.minus(jitter), oneWay.plus(jitter))).withLoss(0.01);
		for (int here = 1; here <= REGION_SIZE; here++) {
			for (int there = REGION_SIZE + 1; there <= cluster.size(); there++) {
				cluster.network().between(here, there, far).between(there, here, far);
			}
		}
		cluster.allow(Invariant.NO_FALSE_DEATHS).startJoined();
		MeasurementSupport.runWithJitter(cluster, Duration.ofSeconds(30), new SplittableRandom(seed));
		Outcome idle = cluster.run(IDLE_TIME);
		recorder.add(SUSPICIONS, changesPerMember(MemberStatus.SUSPECT, idle));
		recorder.add(DEATHS, changesPerMember(MemberStatus.DEAD, idle));
		recorder.add(BYTES,
				idle.traffic().totalBytes(Link.HEADERS) / MeasurementSupport.seconds(IDLE_TIME) / cluster.size());
		cluster.crashHost(1);
		recorder.add(CRASH,
				MeasurementSupport.secondsUntil(cluster, Conditions.everyoneSees(1, MemberStatus.DEAD), IDLE_TIME));
	}

	private static double changesPerMember(MemberStatus status, Outcome outcome) {
		return outcome.changes((change) -> change.status() == status).size() / (2.0 * REGION_SIZE);
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"Two regions of %d members each are idle for %d minutes, with 1 %% loss and 10 %% jitter between them. The figures are means per member. A *wrong suspicion* is a suspicion of a running member, and a *silent crash* is the failure of a whole host."
					.formatted(REGION_SIZE, IDLE_TIME.toMinutes()));
		List<String> header = new ArrayList<>(List.of("preset", "round trip, ms"));
		header.addAll(METRICS);
		List<List<String>> rows = new ArrayList<>();
		for (MembershipPreset preset : PRESETS) {
			for (int millis : ROUND_TRIPS) {
				List<String> row = new ArrayList<>(
						List.of(preset.name().toLowerCase(Locale.ROOT), String.valueOf(millis)));
				METRICS.forEach((metric) -> row
					.add(ReportNumberFormat.count(results.sample(millis + "/" + preset, metric).mean())));
				rows.add(row);
			}
		}
		section.excerpt(id(), (cells) -> SHOWN.contains(cells.get(1)), header, rows);
	}

}

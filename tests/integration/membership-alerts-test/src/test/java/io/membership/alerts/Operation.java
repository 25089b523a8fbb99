package io.membership.alerts;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

import static io.membership.alerts.SimulatedEnvironment.ALIVE;
import static io.membership.alerts.SimulatedEnvironment.OWNED;

/** A routine event, during which {@link AlertMatrixTests} expects no alert. */
record Operation(String name, Consumer<SimulatedEnvironment> begin) {

	/** The events whose outcome depends on the phases of the scrapes. */
	static List<Operation> changesOfPods() {
		return List.of(change("rolling deployment of three pods", (cluster) -> roll(cluster, "a", "b", "c")),
				change("rolling deployment of one pod", (cluster) -> {
					cluster.omit("b", "c");
					roll(cluster, "a");
				}), change("scale-down to two pods", (cluster) -> cluster.pod("a").leave(0)),
				change("scale-down to one pod", (cluster) -> {
					cluster.pod("a").leave(0);
					cluster.pod("b").leave(0);
				}), change("restart at the same address", (cluster) -> {
					cluster.pod("a").leave(0);
					cluster.start("a", 40);
				}), change("restart of the only pod at a new address", (cluster) -> {
					cluster.omit("b", "c");
					cluster.pod("a").leave(0);
					cluster.start("d", 5);
				}));
	}

	static List<Operation> others() {
		return List.of(new Operation("healthy cluster", (cluster) -> cluster.pod("c").count(Fault.SKIPPED, 60)),
				new Operation("first deployment, whose seeds do not resolve for 5 minutes", (cluster) -> {
					cluster.omit("a", "b", "c");
					cluster.start("a", 0).export("seed_errors_total", (time) -> 4 + Math.min(time, 300) / 23);
				}),
				new Operation("burst of events that the listeners take within 55 s",
						(cluster) -> cluster.pod("c")
							.export("events_backlog", (time) -> (0 <= time && time < 55) ? 5000 : 0)),
				new Operation("lookups hang for 8 minutes",
						(cluster) -> cluster.pod("c")
							.export("seed_errors_total", (time) -> Math.min(Math.max(time, 0), 480) / 60)),
				new Operation("rare job whose owner is not scraped", (cluster) -> cluster.each((pod) -> {
					pod.export(ALIVE, (_) -> 4).export(OWNED, (_) -> 0).change(Fault.SKIPPED, 7, 8);
				})), new Operation("job has no owner, but is not due", (cluster) -> cluster.each((pod) -> {
					pod.export(OWNED, (time) -> (time < 300 && pod.name.equals("a")) ? 1 : 0);
					pod.export(Fault.SKIPPED, (_) -> 7);
				})));
	}

	private static void roll(SimulatedEnvironment cluster, String... names) {
		for (int i = 0; i < names.length; i++) {
			cluster.start("new-" + names[i], 30 * i);
			cluster.pod(names[i]).leave(30 * i + 25);
		}
	}

	/** Adds the brief failures that each pod can see while others start and stop. */
	private static Operation change(String name, Consumer<SimulatedEnvironment> begin) {
		IntUnaryOperator gauge = (time) -> (0 <= time && time < 45) ? 3 : 0;
		return new Operation(name, begin.andThen((cluster) -> cluster.each((pod) -> {
			List.of("health_multiplier", "events_backlog", "messaging_queued_bytes{direction=\"incoming\"}",
					Fault.OVERDUE)
				.forEach((one) -> pod.export(one, gauge));
			List.of("seed_errors_total", "messaging_failures_total{reason=\"unreachable\"}", Fault.SUSPICIONS,
					Fault.SKIPPED, Fault.dropped("misdirected"))
				.forEach((one) -> pod.change(one, 0, 3));
		})));
	}

}

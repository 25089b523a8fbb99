package io.membership.test;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Runs random scenarios for a given time, and shows the failures, shortened, with the
 * command that repeats them, and how long it took until all was right. Its main method
 * takes a duration such as {@code PT1H} and maybe the first seed, or {@code replay} and a
 * scenario.
 * <p>
 * The time that a mesh gets (docs/measuring.md) has three parts: a node that is alone
 * greets its seeds at least every 30 s, a suspect has up to six times the timeout to
 * refute, and news takes rounds in proportion to log(N). It gets more where some members
 * cannot compare views.
 */
public final class Swarm {

	/** Longer lists help nobody. */
	private static final int MOST_FAILURES = 20;

	private static final Duration LONGEST_SHRINKING = Duration.ofMinutes(1);

	/** A scenario that takes longer to simulate may hide a storm of datagrams. */
	private static final Duration SLOW = Duration.ofMinutes(2);

	private final PrintStream out;

	private final List<String> failures = new ArrayList<>();

	private final List<Duration> times = new ArrayList<>();

	private long scenarios;

	Swarm(PrintStream out) {
		this.out = out;
	}

	/**
	 * Runs the swarm, or repeats a scenario. Exits with 1 if something went wrong.
	 * @param arguments {@code <duration> [<first seed>]} or {@code replay <scenario>}
	 */
	public static void main(String[] arguments) {
		if (arguments.length == 0) {
			System.err.println("use: <duration such as PT1H> [<first seed>], or: replay <scenario>");
			System.exit(2);
		}
		Swarm swarm = new Swarm(System.out);
		if (arguments[0].equals("replay")) {
			swarm.replay(Scenario.parse(arguments[1]));
		}
		else {
			long first = (arguments.length > 1) ? Long.parseLong(arguments[1])
					: ThreadLocalRandom.current().nextLong(Integer.MAX_VALUE);
			swarm.run(Duration.parse(arguments[0]), first);
		}
		System.exit(swarm.failures().isEmpty() ? 0 : 1);
	}

	static String replayCommand(Scenario scenario) {
		return "mvn verify -pl membership-core,membership-test -Dsurefire.failIfNoSpecifiedTests=false"
				+ " -Dtest=SwarmTests#replay -Dmembership.swarm.replay=" + scenario;
	}

	/** Runs the scenarios of consecutive seeds until the time is over. */
	void run(Duration wallTime, long firstSeed) {
		this.out.printf("swarm from seed %d for %s%n", firstSeed, wallTime);
		long end = System.nanoTime() + wallTime.toNanos();
		for (long seed = firstSeed; System.nanoTime() - end < 0 && this.failures.size() < MOST_FAILURES; seed++) {
			run(MeshScenario.random(seed));
			run(NodeScenario.random(seed));
		}
		this.out.printf("%d scenarios, %d failures; until all was right: %s%n", this.scenarios, this.failures.size(),
				distribution());
	}

	private String distribution() {
		List<Duration> sorted = this.times.stream().sorted().toList();
		return sorted.isEmpty() ? "never" : "median %s, 99 %% %s, longest %s".formatted(sorted.get(sorted.size() / 2),
				sorted.get(sorted.size() * 99 / 100), sorted.get(sorted.size() - 1));
	}

	/** Runs one scenario, and makes it simpler if it goes wrong. */
	void run(Scenario scenario) {
		CompletableFuture<?> notice = CompletableFuture.runAsync(
				() -> this.out.printf("still running after %s: %s%n", SLOW, scenario),
				CompletableFuture.delayedExecutor(SLOW.toSeconds(), TimeUnit.SECONDS));
		SimulationError fault = fault(scenario::run);
		notice.cancel(false);
		if (fault != null) {
			long end = System.nanoTime() + LONGEST_SHRINKING.toNanos();
			replay(scenario.shrink((simpler) -> System.nanoTime() - end < 0 && fault(simpler::run) != null));
		}
	}

	/** Runs one scenario as it is. */
	void replay(Scenario scenario) {
		SimulationError fault = fault(() -> scenario.run(this.out::println));
		if (fault != null) {
			String report = "scenario " + scenario + "\n" + fault.getMessage();
			this.failures.add(report);
			this.out.println(report);
		}
	}

	/** Returns what went wrong; whatever a node throws did. */
	private @Nullable SimulationError fault(Supplier<Duration> scenario) {
		try {
			this.times.add(scenario.get());
			this.scenarios++;
			return null;
		}
		catch (SimulationError ex) {
			return ex;
		}
		catch (RuntimeException ex) {
			return new SimulationError(ex.toString(), ex);
		}
	}

	/** Returns what went wrong. */
	List<String> failures() {
		return this.failures;
	}

}

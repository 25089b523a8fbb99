package io.membership.measure;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Injects random faults into node processes, one at a time per process, and changes
 * payloads.
 */
final class Churn {

	/** One in this many faults lasts long enough for the member to be reaped. */
	private static final int LONG_SHARE = 10;

	private static final Duration SHORT = Duration.ofSeconds(20);

	private static final Duration LONG = SoakNodeProcess.MEMORY.multipliedBy(2);

	private final Agenda agenda;

	private final Random random;

	private final Duration pause;

	private final List<SoakNodes> calm;

	private final List<Agenda.Action> ends = new ArrayList<>();

	private final Map<Disturbance, Integer> counts = new EnumMap<>(Disturbance.class);

	private int payloads;

	/**
	 * Creates an injector that has not started.
	 * @param pause the mean interval between faults
	 */
	Churn(Agenda agenda, Random random, Duration pause, List<SoakNodes> processes) {
		this.agenda = agenda;
		this.random = random;
		this.pause = pause;
		this.calm = new ArrayList<>(processes);
	}

	/** Injects one fault and schedules the next. */
	void next() throws IOException, InterruptedException {
		this.agenda.in(upTo(this.pause.multipliedBy(2)), this::next);
		List<SoakNodes> ready = this.calm.stream().filter(SoakNodes::isReady).toList();
		if (!ready.isEmpty()) {
			this.payloads++;
			anyOf(ready).tell(SoakNodeProcess.PAYLOAD + " " + this.payloads);
			trouble(anyOf(ready));
		}
	}

	private void trouble(SoakNodes process) throws IOException, InterruptedException {
		Disturbance trouble = anyFor(process);
		this.counts.merge(trouble, 1, Integer::sum);
		this.calm.remove(process);
		Agenda.Action recovery = trouble.begin(process);
		Agenda.Action end = () -> {
			recovery.run();
			this.calm.add(process);
		};
		this.ends.add(end);
		this.agenda.in(anyDuration(), () -> {
			if (this.ends.remove(end)) {
				end.run();
			}
		});
	}

	/** Ends all active faults. */
	void end() throws Exception {
		for (Agenda.Action end : this.ends) {
			end.run();
		}
		this.ends.clear();
	}

	private SoakNodes anyOf(List<SoakNodes> processes) {
		return processes.get(this.random.nextInt(processes.size()));
	}

	private Disturbance anyFor(SoakNodes process) {
		List<Disturbance> possible = Arrays.stream(Disturbance.values())
			.filter((trouble) -> !(process.isWatched() && trouble.isOfProcess()))
			.toList();
		return possible.get(this.random.nextInt(possible.size()));
	}

	private Duration anyDuration() {
		return (this.random.nextInt(LONG_SHARE) == 0) ? SoakNodeProcess.MEMORY.plus(upTo(LONG)) : upTo(SHORT);
	}

	private Duration upTo(Duration longest) {
		return Duration.ofMillis(this.random.nextLong(longest.toMillis()));
	}

	@Override
	public String toString() {
		return this.counts + ", payloads " + this.payloads;
	}

}

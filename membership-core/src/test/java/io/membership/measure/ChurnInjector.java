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
final class ChurnInjector {

	/**
	 * The rarity of long faults: on average, one fault out of this number lasts long
	 * enough for the member to be reaped.
	 */
	private static final int LONG_SHARE = 10;

	private static final Duration SHORT = Duration.ofSeconds(20);

	private static final Duration LONG = SoakNodeProcess.REAP_AFTER.multipliedBy(2);

	private final BlockingScheduler scheduler;

	private final Random random;

	private final Duration meanInterval;

	private final List<SoakProcessController> healthy;

	private final List<BlockingScheduler.Action> recoveries = new ArrayList<>();

	private final Map<SoakFault, Integer> counts = new EnumMap<>(SoakFault.class);

	private int payloads;

	/**
	 * Creates an injector that has not started.
	 * @param meanInterval the mean interval between faults
	 */
	ChurnInjector(BlockingScheduler scheduler, Random random, Duration meanInterval,
			List<SoakProcessController> processes) {
		this.scheduler = scheduler;
		this.random = random;
		this.meanInterval = meanInterval;
		this.healthy = new ArrayList<>(processes);
	}

	/** Injects one fault and schedules the next. */
	void injectNext() throws IOException, InterruptedException {
		this.scheduler.schedule(upTo(this.meanInterval.multipliedBy(2)), this::injectNext);
		List<SoakProcessController> ready = this.healthy.stream().filter(SoakProcessController::isReady).toList();
		if (!ready.isEmpty()) {
			this.payloads++;
			randomProcess(ready).send(SoakNodeProcess.PAYLOAD + " " + this.payloads);
			inject(randomProcess(ready));
		}
	}

	private void inject(SoakProcessController process) throws IOException, InterruptedException {
		SoakFault fault = randomFault(process);
		this.counts.merge(fault, 1, Integer::sum);
		this.healthy.remove(process);
		BlockingScheduler.Action recovery = fault.inject(process);
		BlockingScheduler.Action end = () -> {
			recovery.run();
			this.healthy.add(process);
		};
		this.recoveries.add(end);
		this.scheduler.schedule(randomDuration(), () -> {
			if (this.recoveries.remove(end)) {
				end.run();
			}
		});
	}

	/** Ends all active faults. */
	void end() throws Exception {
		for (BlockingScheduler.Action end : this.recoveries) {
			end.run();
		}
		this.recoveries.clear();
	}

	private SoakProcessController randomProcess(List<SoakProcessController> processes) {
		return processes.get(this.random.nextInt(processes.size()));
	}

	private SoakFault randomFault(SoakProcessController process) {
		List<SoakFault> possible = Arrays.stream(SoakFault.values())
			.filter((fault) -> !(process.isWatched() && fault.isProcessWide()))
			.toList();
		return possible.get(this.random.nextInt(possible.size()));
	}

	private Duration randomDuration() {
		return (this.random.nextInt(LONG_SHARE) == 0) ? SoakNodeProcess.REAP_AFTER.plus(upTo(LONG)) : upTo(SHORT);
	}

	private Duration upTo(Duration longest) {
		return Duration.ofMillis(this.random.nextLong(longest.toMillis()));
	}

	@Override
	public String toString() {
		return this.counts + ", payloads " + this.payloads;
	}

}

package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.benchmark.engine.BenchmarkedJvmLibrary;
import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;

import org.springframework.util.Assert;

/**
 * Measures how long keys have no owner, or two, when a process joins, stops or is killed,
 * beside Hazelcast's partitions. On Linux, the processes share the clock of
 * {@code nanoTime}. Run it manually with
 * {@code STAGES="build handover page" tests/benchmarks/measure}.
 */
public final class HandoverBenchmark implements AutoCloseable {

	static final String OURS = "membership, encrypted";

	static final String PEER = "Hazelcast";

	static final String JOIN = "join";

	static final String STOP = "graceful stop";

	static final String KILL = "`kill -9`";

	static final String OVERLAP = "two owners";

	private static final int MEMBERS = 3;

	/** A handover has ended when no key has moved for this long. */
	private static final Duration QUIET = Duration.ofSeconds(1);

	private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

	private static final Duration TIMEOUT = Duration.ofSeconds(90);

	private final String product;

	private final JavaCommand command;

	private final ExperimentResults results;

	private final OwnerTimeline timeline = new OwnerTimeline(KeyOwner.KEYS);

	/** All started processes. The index identifies a member. */
	private final List<ChildProcess> processes = new ArrayList<>();

	/** The running members, the oldest first. */
	private final List<Integer> members = new ArrayList<>();

	private final List<String> addresses = new CopyOnWriteArrayList<>();

	private HandoverBenchmark(String product, BenchmarkedJvmLibrary library, Class<? extends KeyOwner> owner,
			ExperimentResults results) {
		this.product = product;
		this.command = library.command(KeyOwnerProcess.class, owner);
		this.results = results;
	}

	/**
	 * Runs the benchmark.
	 * @param args the directory that gets the results, the number of repetitions, and
	 * {@code commit=ID}
	 */
	public static void main(String[] args) throws IOException, InterruptedException {
		int repetitions = Integer.parseInt(args[1]);
		ExperimentResults results = new ExperimentResults();
		results.setEngine(BenchmarkedJvmLibrary.MEMBERSHIP.title() + " and " + BenchmarkedJvmLibrary.HAZELCAST.title(),
				"longest seconds that a key has no owner, or two");
		results.addCommand(args[2] + " repetitions=" + repetitions);
		results.addMachine(ProcFiles.machine());
		try (HandoverBenchmark benchmark = new HandoverBenchmark(OURS, BenchmarkedJvmLibrary.MEMBERSHIP,
				MembershipKeyOwner.class, results)) {
			benchmark.run(repetitions);
		}
		try (HandoverBenchmark benchmark = new HandoverBenchmark(PEER, BenchmarkedJvmLibrary.HAZELCAST,
				HazelcastKeyOwner.class, results)) {
			benchmark.run(repetitions);
		}
		results.save(Path.of(args[0], SavedResults.HANDOVER_FILE));
	}

	/** The first member stays, because it is the seed and Hazelcast's master. */
	private void run(int repetitions) throws IOException, InterruptedException {
		while (this.members.size() < MEMBERS) {
			join();
		}
		for (int i = 0; i < repetitions; i++) {
			addResult(JOIN, join());
			addResult(STOP, stop(this.members.remove(/* index */ 1)));
			addResult(JOIN, join());
			addResult(KILL, kill(this.members.remove(/* index */ 1)));
		}
	}

	private long join() throws IOException, InterruptedException {
		long start = System.nanoTime();
		int member = this.processes.size();
		this.processes.add(this.command.withArguments(this.addresses.stream().limit(1).toArray())
			.start((line) -> receive(member, line)));
		this.members.add(member);
		awaitSettled();
		return start;
	}

	private long stop(int member) throws IOException, InterruptedException {
		long start = System.nanoTime();
		this.processes.get(member).send("stop");
		awaitSettled();
		this.processes.get(member).await();
		return start;
	}

	private long kill(int member) throws InterruptedException {
		long start = System.nanoTime();
		this.processes.get(member).close();
		this.processes.get(member).await();
		this.timeline.addKill(member, start);
		awaitSettled();
		return start;
	}

	private void receive(int member, String line) {
		String[] words = line.split(" ", -1);
		switch (words[0]) {
			case "address" -> this.addresses.add(words[1]);
			case "keys" -> this.timeline.add(member, Long.parseLong(words[1]), Long.parseLong(words[2]), words[3]);
			default -> System.out.println(line);
		}
	}

	private void awaitSettled() throws InterruptedException {
		long deadline = System.nanoTime() + TIMEOUT.toNanos();
		while (this.addresses.size() < this.processes.size()
				|| !this.timeline.isSettled(this.members, System.nanoTime() - QUIET.toNanos())) {
			Assert.state(deadline - System.nanoTime() > 0, () -> "The keys of " + this.product + " do not settle");
			// The processes report in real time, and the quiet time has no event
			Thread.sleep(POLL_INTERVAL);
		}
	}

	private void addResult(String change, long start) {
		double gap = this.timeline.longestGap(start) / 1e9;
		double overlap = this.timeline.longestOverlap(start) / 1e9;
		this.results.add(this.product, change, gap);
		this.results.add(this.product, OVERLAP, overlap);
		System.out.printf("%s, %s: no owner for %.3f s, two for %.3f s%n", this.product, change, gap, overlap);
	}

	@Override
	public void close() {
		this.processes.forEach(ChildProcess::close);
	}

}

package io.membership.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import io.membership.benchmark.KeyLoad.Layout;
import io.membership.process.JavaCommand;
import org.jspecify.annotations.Nullable;

import org.springframework.util.Assert;

/** Directs the JVMs of one {@link CounterProduct}, and checks its counters. */
final class CounterCluster implements AutoCloseable {

	/** One command for a million keys could exceed the timeout of a JVM's answer. */
	private static final int KEYS_PER_COMMAND = 100_000;

	private static final Duration MAX_COMPILER_WAIT = Duration.ofSeconds(5);

	private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(50);

	/** A working compiler takes a whole CPU, and idle members take far less than this. */
	private static final double BUSY_CPUS = 0.5;

	private final List<ProductProcess> jvms = new ArrayList<>();

	private final CounterProduct product;

	private final @Nullable String databaseUrl;

	private @Nullable ProcessCpuTime afterLastRound;

	private int loadedKeys;

	private long confirmed;

	/**
	 * Describes a cluster without starting it.
	 * @param databaseUrl the database with the product's table, or {@code null} for
	 * counters in memory
	 */
	CounterCluster(CounterProduct product, @Nullable String databaseUrl) {
		this.product = product;
		this.databaseUrl = databaseUrl;
	}

	CounterProduct product() {
		return this.product;
	}

	/** Starts the members, and waits until they have formed one cluster. */
	void start(Layout layout, String... jvmOptions) throws IOException, InterruptedException {
		JavaCommand command = this.product.command().withOptions(jvmOptions);
		while (this.jvms.size() < layout.jvms()) {
			int seedPort = this.jvms.isEmpty() ? 0 : (int) askFirst("port")[0];
			CounterSetup setup = new CounterSetup(this.product, layout.membersPerJvm(), seedPort, this.databaseUrl);
			this.jvms.add(new ProductProcess(this.product.title(), command.withArguments(setup.toArguments())));
		}
		askAll("settle", layout.members());
	}

	/** Loads this many keys, unless they have been called before. */
	void load(int keys) throws IOException, InterruptedException {
		if (keys > this.loadedKeys) {
			this.loadedKeys = keys;
			checkCounters();
		}
	}

	/**
	 * Runs one round. A write-behind job saves after its round has ended, so our CPU time
	 * counts from the end of our previous round.
	 */
	KeyRound run(KeyLoad load, Duration time) throws IOException, InterruptedException {
		ProcessCpuTime before = (this.product.isOurs() && this.afterLastRound != null) ? this.afterLastRound
				: cpuTime();
		List<long[]> answers = askAll("calls", time.toMillis(), load.keys(), KeyCallers.Style.ALL.indexOf(load.style()),
				load.blockMillis(), load.padding());
		ProcessCpuTime after = cpuTime();
		this.afterLastRound = after;
		KeyRound round = new KeyRound(column(answers, 0).sum(), longestNanos(answers, 1), longestNanos(answers, 2),
				Duration.ofMillis(column(answers, 3).sum()), column(answers, 4).sum(), after.secondsSince(before));
		this.confirmed += round.calls();
		return round;
	}

	/**
	 * Runs one round, and then leaves the CPUs to the JIT compilers until they rest.
	 * During a round, they get only the share of one thread among many.
	 */
	WarmUp.Round runAndCompile(KeyLoad load, Duration time) throws IOException, InterruptedException {
		long compilerMillis = compilerMillis();
		long start = System.nanoTime();
		run(load, time);
		long deadline = System.nanoTime() + MAX_COMPILER_WAIT.toNanos();
		boolean isBusy = true;
		while (isBusy && deadline - System.nanoTime() > 0) {
			ProcessCpuTime before = cpuTime();
			// A compiler does not signal that its queue is empty
			Thread.sleep(SAMPLE_INTERVAL);
			isBusy = cpuTime().secondsSince(before) > BUSY_CPUS * SAMPLE_INTERVAL.toMillis() / 1000;
		}
		return new WarmUp.Round(Duration.ofNanos(System.nanoTime() - start),
				Duration.ofMillis(compilerMillis() - compilerMillis));
	}

	private long compilerMillis() throws IOException, InterruptedException {
		return column(askAll("compiler"), 0).sum();
	}

	private ProcessCpuTime cpuTime() throws IOException {
		return ProcessCpuTime.of(this.jvms.stream().map(ProductProcess::pid).toList());
	}

	private static LongStream column(List<long[]> answers, int index) {
		return answers.stream().mapToLong((answer) -> answer[index]);
	}

	private static Duration longestNanos(List<long[]> answers, int index) {
		return Duration.ofNanos(column(answers, index).max().orElseThrow());
	}

	/** Ends the measurement, and checks that each confirmed call has counted once. */
	void finish() throws IOException, InterruptedException {
		askAll("finish");
		if (this.databaseUrl == null) {
			checkCounters();
			return;
		}
		try (CounterTable table = new CounterTable(this.databaseUrl, this.product)) {
			check(table.sum());
		}
	}

	private void checkCounters() throws IOException, InterruptedException {
		long sum = 0;
		for (int from = 0; from < this.loadedKeys; from += KEYS_PER_COMMAND) {
			sum += askFirst("sum", from, Math.min(from + KEYS_PER_COMMAND, this.loadedKeys))[0];
		}
		check(sum);
	}

	private void check(long stored) {
		Assert.state(stored == this.confirmed,
				() -> this.product.title() + " has miscounted: stored=" + stored + " confirmed=" + this.confirmed);
	}

	/** Runs a command of {@link KeyedCountersProcess} in the first JVM. */
	long[] askFirst(String command, long... arguments) throws IOException, InterruptedException {
		return this.jvms.getFirst().ask(command, arguments);
	}

	private List<long[]> askAll(String command, long... arguments) throws IOException, InterruptedException {
		for (ProductProcess jvm : this.jvms) {
			jvm.send(command, arguments);
		}
		List<long[]> answers = new ArrayList<>();
		for (ProductProcess jvm : this.jvms) {
			answers.add(jvm.receive(command));
		}
		return answers;
	}

	@Override
	public void close() {
		this.jvms.forEach(ProductProcess::close);
	}

}

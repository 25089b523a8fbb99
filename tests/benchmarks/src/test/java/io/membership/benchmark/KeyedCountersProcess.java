package io.membership.benchmark;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.sun.management.ThreadMXBean;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.RecordingState;

/**
 * Child process that runs one product's {@link KeyedCounters}. It answers these commands
 * of a {@link ProductProcess}: <pre>
 *  port              the port through which another JVM can join
 *  settle MEMBERS    waits until the cluster has that many members, and no key moves
 *  sum FROM TO       calls each key with an index in that range: the sum of their counters
 *  calls MILLIS KEYS STYLE BLOCK_MILLIS PADDING
 *                    increments random keys: the calls, their median delay and their total time
 *                    in nanoseconds, the JIT compiler's milliseconds, and the allocated bytes
 *  compiler          the JIT compiler's milliseconds since the start
 *  move KEYS         moves that many loaded keys: the two times of the move, in nanoseconds
 *  finish            stops the flight recordings, which a killed JVM would not write
 * </pre>
 */
final class KeyedCountersProcess {

	private static final long[] DONE = { 0 };

	private final KeyedCounters counters;

	private final KeyCallers callers;

	private final List<String> keys = new ArrayList<>();

	private KeyedCountersProcess(KeyedCounters counters, int members) {
		this.counters = counters;
		this.callers = new KeyCallers(counters, members);
	}

	/**
	 * Runs the members until the input ends.
	 * @param arguments the class name of the {@link KeyedCounters}, and their setup
	 */
	public static void main(String[] arguments) {
		ProductProcess.serve(() -> {
			CounterSetup setup = CounterSetup.fromArguments(List.of(arguments).subList(1, arguments.length));
			KeyedCounters counters = Class.forName(arguments[0])
				.asSubclass(KeyedCounters.class)
				.getDeclaredConstructor(CounterSetup.class)
				.newInstance(setup);
			return new KeyedCountersProcess(counters, setup.members())::run;
		});
	}

	private long[] run(String command, int[] arguments) {
		return switch (command) {
			case "port" -> new long[] { this.counters.seedPort() };
			case "settle" -> {
				LoopbackApplications.await("The cluster does not settle", () -> this.counters.isSettled(arguments[0]));
				yield DONE;
			}
			case "sum" -> new long[] {
					this.callers.addToEach(keys(arguments[1]).subList(arguments[0], arguments[1]), Addition.ZERO) };
			case "calls" -> call(Duration.ofMillis(arguments[0]), keys(arguments[1]),
					KeyCallers.Style.ALL.get(arguments[2]), new Addition(1, arguments[3], "x".repeat(arguments[4])));
			case "compiler" -> new long[] { ProductProcess.compilerMillis() };
			case "move" -> {
				MembershipKeyedCounters.Move move = ((MembershipKeyedCounters) this.counters).move(arguments[0]);
				yield new long[] { move.handoverNanos(), move.reloadNanos() };
			}
			case "finish" -> {
				stopRecordings();
				yield DONE;
			}
			default -> throw new IllegalArgumentException("Unknown command '" + command + "'");
		};
	}

	private List<String> keys(int count) {
		while (this.keys.size() < count) {
			this.keys.add(KeyCallers.key(this.keys.size()));
		}
		return this.keys.subList(0, count);
	}

	private long[] call(Duration time, List<String> keys, KeyCallers.Style style, Addition addition) {
		ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
		long compilerMillis = ProductProcess.compilerMillis();
		long allocatedBytes = threads.getTotalThreadAllocatedBytes();
		long start = System.nanoTime();
		KeyCallers.Calls calls = this.callers.callRandom(style, keys, addition, time);
		return new long[] { calls.count(), calls.delayNanos(), System.nanoTime() - start,
				ProductProcess.compilerMillis() - compilerMillis,
				threads.getTotalThreadAllocatedBytes() - allocatedBytes };
	}

	private static void stopRecordings() {
		if (FlightRecorder.isInitialized()) {
			FlightRecorder.getFlightRecorder()
				.getRecordings()
				.stream()
				.filter((recording) -> recording.getState() == RecordingState.RUNNING)
				.forEach(Recording::stop);
		}
	}

}

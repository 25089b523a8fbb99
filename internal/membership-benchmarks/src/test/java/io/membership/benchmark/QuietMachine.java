package io.membership.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits until the machine is idle, so that one benchmark does not affect the next.
 */
final class QuietMachine {

	/** The idle CPU fraction at which the machine counts as idle. */
	static final double ENOUGH = 0.9;

	/** Long enough that a briefly active process does not make the machine look busy. */
	private static final long SAMPLE_MILLIS = 1000;

	private static final int KILL_SECONDS = 10;

	private QuietMachine() {
	}

	/**
	 * Kills leftover processes and waits until the CPUs are idle. The load average is
	 * unsuitable, because it takes minutes to fall.
	 * @param left the processes left from the previous benchmark
	 * @param patience the maximum wait for idle CPUs
	 * @return the idle fraction in the last second
	 * @throws IllegalStateException if a process does not exit
	 */
	static double await(List<ProcessHandle> left, Duration patience) throws IOException, InterruptedException {
		end(left);
		long deadline = System.nanoTime() + patience.toNanos();
		double idle = idleShare();
		while (idle < ENOUGH && System.nanoTime() < deadline) {
			idle = idleShare();
		}
		return idle;
	}

	private static void end(List<ProcessHandle> left) throws InterruptedException {
		left.forEach(ProcessHandle::destroyForcibly);
		for (ProcessHandle process : left) {
			try {
				process.onExit().get(KILL_SECONDS, TimeUnit.SECONDS);
			}
			catch (ExecutionException | TimeoutException ex) {
				throw new IllegalStateException("Process " + process.pid() + " does not end", ex);
			}
		}
	}

	private static double idleShare() throws IOException, InterruptedException {
		ProcFiles.Processors before = ProcFiles.processors();
		// Sleep through the sampling interval
		Thread.sleep(SAMPLE_MILLIS);
		return ProcFiles.processors().idleSince(before);
	}

}

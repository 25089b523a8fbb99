package io.membership.measure;

import java.io.IOException;
import java.util.Locale;

/**
 * The faults that the soak test injects, each with its recovery.
 */
enum SoakFault {

	/** Kills the process and restarts it with the same URI. */
	KILL(true) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws InterruptedException {
			process.kill();
			return process::start;
		}

	},

	/** Kills the process and restarts it with a new URI. */
	KILL_AND_MOVE(true) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws InterruptedException {
			process.kill();
			return process::startOnAnyPort;
		}

	},

	/** Leaves gracefully, then restarts the process with a new URI. */
	QUIT_AND_MOVE(true) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws IOException, InterruptedException {
			process.send(SoakNodeProcess.LEAVE);
			process.kill();
			return process::startOnAnyPort;
		}

	},

	/** Pauses the process, then resumes it. */
	STOP(true) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws IOException, InterruptedException {
			return process.pause()::close;
		}

	},

	/** Leaves gracefully, then rejoins. */
	LEAVE(false) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws IOException, InterruptedException {
			process.send(SoakNodeProcess.LEAVE);
			return () -> process.send(SoakNodeProcess.RETURN);
		}

	},

	/** Stops the node without leaving, then restarts it. */
	CRASH(false) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws IOException, InterruptedException {
			process.send(SoakNodeProcess.CRASH);
			return () -> process.send(SoakNodeProcess.RETURN);
		}

	},

	/** Closes the node and starts one with a new URI in the same process. */
	REPLACE(false) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws IOException, InterruptedException {
			process.send(SoakNodeProcess.REPLACE);
			return SoakFault::noRecovery;
		}

	},

	/** Changes the URI of the running node. */
	MOVE(false) {

		@Override
		BlockingScheduler.Action inject(SoakProcessController process) throws IOException, InterruptedException {
			process.send(SoakNodeProcess.MOVE);
			return SoakFault::noRecovery;
		}

	};

	private final boolean processWide;

	SoakFault(boolean processWide) {
		this.processWide = processWide;
	}

	/** Whether the fault affects the whole process. */
	boolean isProcessWide() {
		return this.processWide;
	}

	/** Injects the fault and returns the recovery action. */
	abstract BlockingScheduler.Action inject(SoakProcessController process) throws IOException, InterruptedException;

	private static void noRecovery() {
		// No recovery is needed
	}

	@Override
	public String toString() {
		return name().toLowerCase(Locale.ROOT).replace('_', ' ');
	}

}

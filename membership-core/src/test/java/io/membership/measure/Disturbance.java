package io.membership.measure;

import java.io.IOException;
import java.util.Locale;

/**
 * The faults that the soak test injects, each with its recovery.
 */
enum Disturbance {

	/** Kills the process and restarts it with the same URI. */
	KILL(true) {

		@Override
		Agenda.Action begin(SoakNodes process) throws InterruptedException {
			process.kill();
			return process::start;
		}

	},

	/** Kills the process and restarts it with a new URI. */
	KILL_AND_MOVE(true) {

		@Override
		Agenda.Action begin(SoakNodes process) throws InterruptedException {
			process.kill();
			return process::startAnywhere;
		}

	},

	/** Leaves gracefully, then restarts the process with a new URI. */
	QUIT_AND_MOVE(true) {

		@Override
		Agenda.Action begin(SoakNodes process) throws IOException, InterruptedException {
			process.tell(SoakNodeProcess.LEAVE);
			process.kill();
			return process::startAnywhere;
		}

	},

	/** Pauses the process, then resumes it. */
	STOP(true) {

		@Override
		Agenda.Action begin(SoakNodes process) throws IOException, InterruptedException {
			return process.stop()::close;
		}

	},

	/** Leaves gracefully, then rejoins. */
	LEAVE(false) {

		@Override
		Agenda.Action begin(SoakNodes process) throws IOException, InterruptedException {
			process.tell(SoakNodeProcess.LEAVE);
			return () -> process.tell(SoakNodeProcess.RETURN);
		}

	},

	/** Stops the node without leaving, then restarts it. */
	CRASH(false) {

		@Override
		Agenda.Action begin(SoakNodes process) throws IOException, InterruptedException {
			process.tell(SoakNodeProcess.CRASH);
			return () -> process.tell(SoakNodeProcess.RETURN);
		}

	},

	/** Closes the node and starts one with a new URI in the same process. */
	REPLACE(false) {

		@Override
		Agenda.Action begin(SoakNodes process) throws IOException, InterruptedException {
			process.tell(SoakNodeProcess.REPLACE);
			return Disturbance::nothing;
		}

	},

	/** Changes the URI of the running node. */
	MOVE(false) {

		@Override
		Agenda.Action begin(SoakNodes process) throws IOException, InterruptedException {
			process.tell(SoakNodeProcess.MOVE);
			return Disturbance::nothing;
		}

	};

	private final boolean ofProcess;

	Disturbance(boolean ofProcess) {
		this.ofProcess = ofProcess;
	}

	/** Whether the fault affects the whole process. */
	boolean isOfProcess() {
		return this.ofProcess;
	}

	/** Injects the fault and returns the recovery action. */
	abstract Agenda.Action begin(SoakNodes process) throws IOException, InterruptedException;

	private static void nothing() {
		// No recovery is needed
	}

	@Override
	public String toString() {
		return name().toLowerCase(Locale.ROOT).replace('_', ' ');
	}

}

package io.membership.exclusive.faults;

/**
 * A point in a job at which a worker reports and delays its next run, so that a fault can
 * be injected exactly there.
 *
 * @param job the job
 * @param step the number of the step, starting at 0
 * @param place the place within that step
 */
record FaultBreakpoint(WorkerJobType job, int step, Place place) {

	static FaultBreakpoint parse(String text) {
		String[] parts = text.split(" ", -1);
		return new FaultBreakpoint(WorkerJobType.valueOf(parts[0]), Integer.parseInt(parts[1]),
				Place.valueOf(parts[2]));
	}

	String format() {
		return this.job + " " + this.step + " " + this.place;
	}

	enum Place {

		/** Before the loop checks the lease, outside a transaction. */
		BETWEEN_STEPS,

		/** In the open transaction, before the fencing check. */
		RUN,

		/** Between the fencing check and the commit. */
		COMMIT

	}

}

package io.membership.swim;

/**
 * Tracks whether the protocol is running. Received packets and application calls pass
 * through {@link #enter} first, so that a pause of this process is detected before the
 * protocol acts on them.
 */
final class RunState {

	private final Clock clock;

	private boolean running;

	RunState(Clock clock) {
		this.clock = clock;
	}

	void start() {
		this.running = true;
	}

	void stop() {
		this.running = false;
	}

	boolean isRunning() {
		return this.running;
	}

	/** Returns whether the protocol is running, and if so checks for a pause. */
	boolean enter() {
		if (this.running) {
			this.clock.tick();
		}
		return this.running;
	}

}

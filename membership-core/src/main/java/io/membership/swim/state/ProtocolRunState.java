package io.membership.swim.state;

/**
 * Tracks whether the protocol is running.
 * <p>
 * The protocol calls {@link #tickIfRunning} before it handles a received packet or a call
 * from the application. If this process was paused, the protocol therefore detects the
 * pause before it handles the packet or call.
 */
public final class ProtocolRunState {

	private final PauseAwareClock clock;

	private boolean running;

	public ProtocolRunState(PauseAwareClock clock) {
		this.clock = clock;
	}

	public void start() {
		this.running = true;
	}

	public void stop() {
		this.running = false;
	}

	public boolean isRunning() {
		return this.running;
	}

	/**
	 * Returns whether the protocol is running. If it is running, this method also updates
	 * the clock, which detects and handles any pause of this process.
	 */
	public boolean tickIfRunning() {
		if (this.running) {
			this.clock.tick();
		}
		return this.running;
	}

}

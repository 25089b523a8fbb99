package io.membership.spring.boot.autoconfigure.dashboard;

import org.jspecify.annotations.Nullable;

/**
 * The read position of one dashboard client: returns the client's initial frame, then the
 * frames of the shared {@link FrameLog}. Not thread-safe.
 */
final class Cursor {

	private final FrameLog log;

	private byte @Nullable [] beginning;

	private long number;

	private long lastProgress = System.nanoTime();

	Cursor(FrameLog log, long number, byte[] beginning) {
		this.log = log;
		this.number = number;
		this.beginning = beginning;
	}

	/** Returns the next frame to write, or {@code null} if no frame is available. */
	byte @Nullable [] next() {
		byte[] next = this.beginning;
		if (next != null) {
			this.beginning = null;
		}
		else {
			next = this.log.after(this.number);
			this.number += (next != null) ? 1 : 0;
		}
		if (next != null) {
			this.lastProgress = System.nanoTime();
		}
		return next;
	}

	/** Returns whether the log has evicted frames that the client has not read. */
	boolean isLost() {
		return !this.log.isKnown(this.number);
	}

	/**
	 * Returns the nanoseconds since the client last read a frame, or 0 if the client is
	 * up to date.
	 */
	long waiting() {
		boolean upToDate = this.beginning == null && this.number == this.log.lastNumber();
		return upToDate ? 0 : System.nanoTime() - this.lastProgress;
	}

}

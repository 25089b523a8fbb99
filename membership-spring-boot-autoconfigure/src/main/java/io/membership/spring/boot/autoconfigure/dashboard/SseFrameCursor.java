package io.membership.spring.boot.autoconfigure.dashboard;

import org.jspecify.annotations.Nullable;

/**
 * Tracks which frames (encoded server-sent events) one dashboard client has read. The
 * cursor first returns an initial frame that is specific to the client, and then the
 * frames of the shared {@link SseFrameBuffer}. Not thread-safe.
 */
final class SseFrameCursor {

	private final SseFrameBuffer buffer;

	private byte @Nullable [] initialFrame;

	private long lastReadNumber;

	private long lastReadNanos = System.nanoTime();

	SseFrameCursor(SseFrameBuffer buffer, long lastReadNumber, byte[] initialFrame) {
		this.buffer = buffer;
		this.lastReadNumber = lastReadNumber;
		this.initialFrame = initialFrame;
	}

	/** Returns the next frame to write, or {@code null} if no frame is available. */
	byte @Nullable [] next() {
		byte[] next = this.initialFrame;
		if (next != null) {
			this.initialFrame = null;
		}
		else {
			next = this.buffer.after(this.lastReadNumber);
			this.lastReadNumber += (next != null) ? 1 : 0;
		}
		if (next != null) {
			this.lastReadNanos = System.nanoTime();
		}
		return next;
	}

	/**
	 * Returns whether the shared buffer has evicted frames that the client has not read.
	 */
	boolean hasMissedFrames() {
		return !this.buffer.canResumeFrom(this.lastReadNumber);
	}

	/**
	 * Returns the nanoseconds since the client last read a frame, or 0 if the client is
	 * up to date.
	 */
	long stalledNanos() {
		boolean upToDate = this.initialFrame == null && this.lastReadNumber == this.buffer.lastNumber();
		return upToDate ? 0 : System.nanoTime() - this.lastReadNanos;
	}

}

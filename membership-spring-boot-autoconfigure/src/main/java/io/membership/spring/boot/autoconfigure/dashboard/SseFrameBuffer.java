package io.membership.spring.boot.autoconfigure.dashboard;

import java.util.ArrayDeque;
import java.util.Deque;

import org.jspecify.annotations.Nullable;

/**
 * A bounded buffer of the latest server-sent event frames, numbered from 1 and shared by
 * all dashboard clients. Each client holds only a position in the buffer, so slow clients
 * need no additional memory. A slow or reconnected client resumes at its position, or
 * reloads the full state if that position has been evicted. Thread-safe.
 */
final class SseFrameBuffer {

	private final int maxFrames;

	private final int maxBytes;

	private final Deque<byte[]> frames = new ArrayDeque<>();

	private long lastNumber;

	private int bytes;

	SseFrameBuffer(int maxFrames, int maxBytes) {
		this.maxFrames = maxFrames;
		this.maxBytes = maxBytes;
	}

	/**
	 * Appends a frame and evicts the oldest frames to stay within the limits. The newest
	 * frame is always kept.
	 */
	synchronized void append(byte[] frame) {
		this.frames.addLast(frame);
		this.bytes += frame.length;
		this.lastNumber++;
		while (this.frames.size() > 1 && (this.frames.size() > this.maxFrames || this.bytes > this.maxBytes)) {
			this.bytes -= this.frames.removeFirst().length;
		}
	}

	/** Returns the number of the newest frame, or 0 if no frame has been appended. */
	synchronized long lastNumber() {
		return this.lastNumber;
	}

	/**
	 * Returns whether a client that has read up to the given frame number can resume
	 * without a gap.
	 */
	synchronized boolean canResumeFrom(long number) {
		return number <= this.lastNumber && number >= this.lastNumber - this.frames.size();
	}

	/**
	 * Returns the frame that follows the given number.
	 * @return the frame, or {@code null} if it does not exist yet or has been evicted
	 */
	synchronized byte @Nullable [] after(long number) {
		if (!canResumeFrom(number) || number == this.lastNumber) {
			return null;
		}
		long skipped = number - (this.lastNumber - this.frames.size());
		return this.frames.stream().skip(skipped).findFirst().orElse(null);
	}

}

package io.membership.spring.boot.autoconfigure.sharding;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line when the loaded keys that an instance has lost are all unloaded.
 * Thread-safe.
 */
final class HandoverLog {

	private static final Logger logger = LoggerFactory.getLogger(HandoverLog.class);

	private final String job;

	private final LongSupplier nanoTime;

	private int unfinished;

	private int moved;

	private int saved;

	private int lost;

	private long startNanos;

	HandoverLog(String job, LongSupplier nanoTime) {
		this.job = job;
		this.nanoTime = nanoTime;
	}

	/** Begins the move of one key, or a search for such keys. */
	synchronized void begin() {
		if (this.unfinished++ == 0) {
			this.startNanos = this.nanoTime.getAsLong();
		}
	}

	/**
	 * @param result what has become of the state, or {@code null} if it does not count
	 */
	synchronized void end(@Nullable Result result) {
		this.moved += (result != null) ? 1 : 0;
		this.saved += (result == Result.SAVED) ? 1 : 0;
		this.lost += (result == Result.LOST) ? 1 : 0;
		if (--this.unfinished == 0 && this.moved > 0) {
			logger.info("Handed over keys of a sharded job: name={} keys={} saved={} lost={} duration={}ms", this.job,
					this.moved, this.saved, this.lost,
					TimeUnit.NANOSECONDS.toMillis(this.nanoTime.getAsLong() - this.startNanos));
			this.moved = 0;
			this.saved = 0;
			this.lost = 0;
		}
	}

	synchronized Progress progress() {
		return new Progress(this.unfinished,
				Duration.ofNanos((this.unfinished > 0) ? this.nanoTime.getAsLong() - this.startNanos : 0));
	}

	enum Result {

		UNCHANGED, SAVED, LOST

	}

	/**
	 * @param unfinished the keys that still move, plus one during a search for such keys
	 */
	record Progress(int unfinished, Duration duration) {
	}

}

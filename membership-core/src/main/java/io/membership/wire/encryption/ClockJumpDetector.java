package io.membership.wire.encryption;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Detects that the wall clock has jumped relative to the monotonic clock, as it does in a
 * process that is restored from a memory snapshot. Such a process must not encrypt with
 * its keys again, because its earlier run may have used the next nonces. Gradual
 * corrections, such as those of NTP, are too small to count. Not thread-safe.
 */
public final class ClockJumpDetector {

	private static final long TOLERANCE_MICROS = 100_000;

	/** A reading of both clocks that takes longer was interrupted by a pause. */
	private static final long MAX_READING_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private final LongSupplier wallMicros;

	private final LongSupplier nanoTime;

	private long lastMicros;

	private long lastNanos;

	public ClockJumpDetector(LongSupplier wallMicros, LongSupplier nanoTime) {
		this.wallMicros = wallMicros;
		this.nanoTime = nanoTime;
		readClocks();
	}

	/**
	 * Fills an array of at least eight bytes with a salt. The random bytes are mixed with
	 * the time, because a snapshot also restores the random number generator.
	 */
	public void fillSalt(byte[] salt, RandomGenerator random) {
		random.nextBytes(salt);
		ByteBuffer bits = ByteBuffer.wrap(salt);
		bits.putLong(0, bits.getLong(0) ^ this.wallMicros.getAsLong());
	}

	/** Returns whether the wall clock has jumped since the previous call. */
	public boolean hasJumped() {
		long previousMicros = this.lastMicros;
		long previousNanos = this.lastNanos;
		readClocks();
		long elapsedMicros = TimeUnit.NANOSECONDS.toMicros(this.lastNanos - previousNanos);
		return Math.abs(this.lastMicros - previousMicros - elapsedMicros) > TOLERANCE_MICROS;
	}

	/** A pause between the two clocks would look like a jump, so it causes a retry. */
	private void readClocks() {
		do {
			this.lastNanos = this.nanoTime.getAsLong();
			this.lastMicros = this.wallMicros.getAsLong();
		}
		while (this.nanoTime.getAsLong() - this.lastNanos > MAX_READING_NANOS);
	}

}

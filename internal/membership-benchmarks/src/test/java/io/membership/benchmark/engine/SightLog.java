package io.membership.benchmark.engine;

/**
 * Writes one node's events, timestamped by the monotonic clock that all processes on a
 * machine share. Each line has space-separated fields: {@value #MARK}, the time in
 * nanoseconds, the observer, the {@link Sight} and the subject. A time of 0 means that
 * the reader supplies the timestamp.
 */
final class SightLog {

	static final String MARK = "@";

	private final int observer;

	private final BatchedLines output;

	SightLog(int observer, BatchedLines output) {
		this.observer = observer;
		this.output = output;
	}

	/** Reports that a member is up. */
	void up(int subject) {
		write(Sight.UP, subject, "");
	}

	/** Reports that a member is down. */
	void down(int subject) {
		write(Sight.DOWN, subject, "");
	}

	/** Reports a member's new metadata. */
	void payload(int subject, String value) {
		write(Sight.PAYLOAD, subject, value);
	}

	/** Reports that this node begins to start or leave. */
	void begins(Sight deed) {
		write(deed, this.observer, "");
	}

	private void write(Sight sight, int subject, String value) {
		this.output.sight(this.observer, sight, subject, value);
	}

}

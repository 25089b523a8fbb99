package io.membership.benchmark;

/**
 * The request of a call of {@link KeyedCounters}.
 *
 * @param amount what the handler adds to the counter
 * @param blockMillis how long the handler blocks first
 * @param padding text that only enlarges the request
 */
record Addition(int amount, int blockMillis, String padding) {

	static final Addition ZERO = new Addition(0, 0, "");

	static final Addition ONE = new Addition(1, 0, "");

	/** Does the handler's work, and returns the counter's new value. */
	long applyTo(long counter) {
		if (this.blockMillis > 0) {
			try {
				// The sleep stands in for a call of another system
				Thread.sleep(this.blockMillis);
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
				throw new IllegalStateException(ex);
			}
		}
		return counter + this.amount;
	}

}

package io.membership.spring.boot.autoconfigure.dashboard;

import java.io.IOException;
import java.time.Duration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One open page. Servers differ in how its bytes leave. Thread-safe, and no method
 * blocks.
 */
abstract class DashboardClient {

	final Logger logger = LoggerFactory.getLogger(getClass());

	private final Cursor cursor;

	private final DashboardFeed feed;

	private boolean closed;

	DashboardClient(DashboardFeed feed, Cursor cursor) {
		this.feed = feed;
		this.cursor = cursor;
	}

	/** Writes the {@link #next} frames, as far as the connection takes them. */
	abstract void write() throws IOException;

	/** Ends the answer. */
	abstract void complete();

	final byte @Nullable [] next() {
		return this.closed ? null : this.cursor.next();
	}

	/** Writes what is new. Ends if too much is lost. */
	final synchronized void wakeUp() {
		if (this.closed) {
			return;
		}
		if (this.cursor.isLost()) {
			this.logger.debug("A page lags too far behind");
			close();
			return;
		}
		try {
			write();
		}
		catch (IOException | IllegalStateException ex) {
			failed(ex);
		}
	}

	/** Ends if the connection has taken nothing for longer than allowed. */
	final synchronized void endIfStuck(Duration patience) {
		if (!this.closed && this.cursor.waiting() > patience.toNanos()) {
			this.logger.debug("A page has read nothing for {}", patience);
			close();
		}
	}

	/** Writes what is new, and ends. */
	final synchronized void end() {
		wakeUp();
		close();
	}

	final void failed(Throwable failure) {
		this.logger.debug("A page is gone", failure);
		close();
	}

	final synchronized void close() {
		if (!this.closed) {
			forget();
			complete();
		}
	}

	/** Takes in that the answer has ended. */
	final synchronized void forget() {
		this.closed = true;
		this.feed.closed(this);
	}

}

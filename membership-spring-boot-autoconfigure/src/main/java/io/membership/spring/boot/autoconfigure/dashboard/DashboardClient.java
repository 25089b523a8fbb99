package io.membership.spring.boot.autoconfigure.dashboard;

import java.io.IOException;
import java.time.Duration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server-sent event (SSE) connection of one browser tab. Subclasses implement the
 * writes for a web stack. Thread-safe, and no method blocks.
 */
abstract class DashboardClient {

	final Logger logger = LoggerFactory.getLogger(getClass());

	private final SseFrameCursor cursor;

	private final DashboardEventStream eventStream;

	private boolean closed;

	DashboardClient(DashboardEventStream eventStream, SseFrameCursor cursor) {
		this.eventStream = eventStream;
		this.cursor = cursor;
	}

	/**
	 * Writes the frames (encoded events) that {@link #nextFrame} returns, until none is
	 * left or the connection would block.
	 */
	abstract void write() throws IOException;

	/** Completes the HTTP response. */
	abstract void complete();

	final byte @Nullable [] nextFrame() {
		return this.closed ? null : this.cursor.next();
	}

	/**
	 * Writes the frames that the client has not received yet. Closes the connection
	 * instead if some of those frames have already been evicted from the shared buffer.
	 */
	final synchronized void writePending() {
		if (this.closed) {
			return;
		}
		if (this.cursor.hasMissedFrames()) {
			this.logger.debug("Disconnecting a dashboard client that has fallen too far behind");
			close();
			return;
		}
		try {
			write();
		}
		catch (IOException | IllegalStateException ex) {
			closeAfterFailure(ex);
		}
	}

	/**
	 * Closes the connection if frames are pending and the client has read none within the
	 * timeout.
	 */
	final synchronized void closeIfStalled(Duration timeout) {
		if (!this.closed && this.cursor.stalledNanos() > timeout.toNanos()) {
			this.logger.debug("Disconnecting a dashboard client that has not read any data for {}", timeout);
			close();
		}
	}

	/** Writes pending frames and closes the connection. */
	final synchronized void flushAndClose() {
		writePending();
		close();
	}

	final void closeAfterFailure(Throwable failure) {
		this.logger.debug("Lost the connection to a dashboard client", failure);
		close();
	}

	final synchronized void close() {
		if (!this.closed) {
			unregister();
			complete();
		}
	}

	/**
	 * Marks this client as closed and removes it from the {@link DashboardEventStream}.
	 */
	final synchronized void unregister() {
		this.closed = true;
		this.eventStream.removeClient(this);
	}

}

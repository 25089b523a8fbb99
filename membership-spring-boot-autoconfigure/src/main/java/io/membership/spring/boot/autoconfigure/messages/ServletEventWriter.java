package io.membership.spring.boot.autoconfigure.messages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes server-sent events with the non-blocking I/O of the Servlet API. It falls back
 * to blocking writes if the response does not support that, as in MockMvc. Not
 * thread-safe.
 */
final class ServletEventWriter {

	/** Limits what the server copies for a client that has stopped reading. */
	private static final int MAX_WRITE_BYTES = 32 << 10;

	private static final int MAX_WRITES_PER_TURN = 64;

	private static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.UTF_8);

	private static final byte[] GAP = ("event:" + StreamItem.Gap.EVENT + "\ndata:" + StreamItem.Gap.EVENT + "\n\n")
		.getBytes(StandardCharsets.UTF_8);

	private static final Logger logger = LoggerFactory.getLogger(ServletEventWriter.class);

	private static final AtomicBoolean hasWarned = new AtomicBoolean();

	private final ServletOutputStream output;

	private final boolean isBlocking;

	private byte[] event = new byte[0];

	private int position;

	private boolean needsFlush;

	private ServletEventWriter(ServletOutputStream output, boolean isBlocking) {
		this.output = output;
		this.isBlocking = isBlocking;
	}

	/** Switches the output of an asynchronous request to non-blocking mode. */
	static ServletEventWriter attach(ServletOutputStream output, Runnable onWritable, Consumer<Throwable> onFailure) {
		try {
			output.setWriteListener(new WriteListener() {

				@Override
				public void onWritePossible() {
					onWritable.run();
				}

				@Override
				public void onError(Throwable error) {
					onFailure.accept(error);
				}

			});
			return new ServletEventWriter(output, false);
		}
		catch (UnsupportedOperationException ex) {
			if (!hasWarned.getAndSet(true)) {
				logger.warn("Server-sent events use blocking writes, because {} does not support a WriteListener. "
						+ "Clients that stop reading can then delay other streams. Outside of tests, exclude the "
						+ "streams from the filter that wraps the response", output.getClass().getName());
			}
			return new ServletEventWriter(output, true);
		}
	}

	/**
	 * If this returns {@code false}, the server reports when the output is writable
	 * again.
	 */
	boolean isReady() {
		return this.isBlocking || this.output.isReady();
	}

	/**
	 * Writes until the stream is empty, the client accepts no more, or the turn is over.
	 * @return whether the turn ended although more could be written
	 */
	boolean write(TopicStream<?> stream) throws IOException {
		for (int writes = 0; isReady(); writes++) {
			if (writes == MAX_WRITES_PER_TURN) {
				return true;
			}
			if (this.position < this.event.length || takeEvent(stream)) {
				int length = Math.min(MAX_WRITE_BYTES, this.event.length - this.position);
				this.output.write(this.event, this.position, length);
				this.position += length;
				this.needsFlush = true;
			}
			else if (this.needsFlush) {
				this.needsFlush = false;
				this.output.flush();
			}
			else {
				break;
			}
		}
		return false;
	}

	/** Returns whether the server has accepted every event that this writer has taken. */
	boolean isFlushed() {
		return this.position == this.event.length && !this.needsFlush && isReady();
	}

	/**
	 * Gives up the output of an HTTP/2 stream whose client has stopped reading. Tomcat
	 * cannot end such a stream, and throws an exception at the first attempt. If that
	 * attempt is its own, it logs the exception as an error.
	 */
	void discardStalledOutput() {
		try {
			this.output.close();
		}
		catch (IOException | IllegalStateException ex) {
			logger.debug("Could not end a server-sent event stream whose client has stopped reading", ex);
		}
	}

	private boolean takeEvent(TopicStream<?> stream) {
		StreamItem<?> item = stream.poll();
		this.position = 0;
		if (item == null) {
			this.event = new byte[0];
		}
		else if (item instanceof DecodedMessage<?> message) {
			this.event = message.event();
		}
		else {
			this.event = (item instanceof StreamItem.Gap) ? GAP : HEARTBEAT;
		}
		return item != null;
	}

}

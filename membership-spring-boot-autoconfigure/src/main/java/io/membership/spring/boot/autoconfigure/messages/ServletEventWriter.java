package io.membership.spring.boot.autoconfigure.messages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

import io.membership.spring.boot.autoconfigure.internal.ServletWriteLoop;
import io.membership.support.LogThrottle;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes server-sent events with the non-blocking I/O of the Servlet API. It falls back
 * to blocking writes if the response does not support that, as in MockMvc. Not
 * thread-safe.
 */
final class ServletEventWriter {

	private static final int MAX_WRITES_PER_TURN = 64;

	private static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.UTF_8);

	private static final byte[] GAP = ("event:" + StreamItem.Gap.EVENT + "\ndata:" + StreamItem.Gap.EVENT + "\n\n")
		.getBytes(StandardCharsets.UTF_8);

	private static final Logger logger = LoggerFactory.getLogger(ServletEventWriter.class);

	private static final LogThrottle.Once blockingWarning = LogThrottle.once(logger);

	private final ServletOutputStream output;

	private final boolean isBlocking;

	private final ServletWriteLoop loop;

	private ServletEventWriter(ServletOutputStream output, boolean isBlocking) {
		this.output = output;
		this.isBlocking = isBlocking;
		this.loop = new ServletWriteLoop(output, this::isReady);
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
			blockingWarning.warn("Server-sent events use blocking writes, because {} does not support a WriteListener. "
					+ "Clients that stop reading can then delay other streams. Outside of tests, exclude the "
					+ "streams from the filter that wraps the response", output.getClass().getName());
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
		return this.loop.write(() -> encode(stream.poll()), MAX_WRITES_PER_TURN);
	}

	private static byte @Nullable [] encode(@Nullable StreamItem<?> item) {
		if (item == null) {
			return null;
		}
		if (item instanceof DecodedMessage<?> message) {
			return message.event();
		}
		return (item instanceof StreamItem.Gap) ? GAP : HEARTBEAT;
	}

	/** Returns whether the server has accepted every event that this writer has taken. */
	boolean isFlushed() {
		return this.loop.isFlushed();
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

}

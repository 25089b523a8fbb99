package io.membership.spring.boot.autoconfigure.internal;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import jakarta.servlet.ServletOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes server-sent events to a servlet response for as long as the response accepts
 * them without blocking. Not thread-safe.
 */
public final class ServletWriteLoop {

	/** Limits what the server copies for a client that has stopped reading. */
	private static final int MAX_WRITE_BYTES = 32 << 10;

	private static final byte[] NONE = new byte[0];

	private final ServletOutputStream output;

	private final BooleanSupplier isReady;

	private byte[] event = NONE;

	private int position;

	private boolean needsFlush;

	public ServletWriteLoop(ServletOutputStream output, BooleanSupplier isReady) {
		this.output = output;
		this.isReady = isReady;
	}

	/**
	 * Writes until there are no more events, the client accepts no more, or the limit of
	 * writes is reached.
	 * @param events returns the next encoded event, or {@code null} if there is none
	 * @return whether the limit was reached although more could be written
	 */
	public boolean write(Supplier<byte @Nullable []> events, int maxWrites) throws IOException {
		for (int writes = 0; this.isReady.getAsBoolean(); writes++) {
			if (writes == maxWrites) {
				return true;
			}
			if (this.position < this.event.length || take(events.get())) {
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

	/** Returns whether the server has accepted every event that this loop has taken. */
	public boolean isFlushed() {
		return this.position == this.event.length && !this.needsFlush && this.isReady.getAsBoolean();
	}

	private boolean take(byte @Nullable [] next) {
		this.position = 0;
		this.event = (next != null) ? next : NONE;
		return next != null;
	}

}

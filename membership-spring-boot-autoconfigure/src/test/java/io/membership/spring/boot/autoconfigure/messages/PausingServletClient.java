package io.membership.spring.boot.autoconfigure.messages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.membership.testsupport.Race;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import org.jspecify.annotations.Nullable;

import org.springframework.http.server.ServletServerHttpResponse;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter.DataWithMediaType;

import static java.util.Objects.requireNonNull;

/** Reads a topic's emitter through a response that is full until the client resumes. */
final class PausingServletClient extends ServletOutputStream implements PausingClient {

	private final boolean canBlock;

	private final AtomicBoolean isWaiting = new AtomicBoolean();

	private int room;

	private volatile @Nullable WriteListener writeListener;

	private volatile @Nullable TopicSseEmitter<Integer> emitter;

	private final Supplier<TopicSseEmitter<Integer>> emitters;

	private final IntConsumer received;

	PausingServletClient(boolean canBlock, Supplier<TopicSseEmitter<Integer>> emitters, IntConsumer received) {
		this.emitters = emitters;
		this.received = received;
		this.canBlock = canBlock;
	}

	@Override
	public void open() {
		TopicSseEmitter<Integer> created = this.emitters.get();
		this.emitter = created;
		created.open();
		created.extendResponse(new ServletServerHttpResponse(new MockHttpServletResponse() {
			@Override
			public ServletOutputStream getOutputStream() {
				return PausingServletClient.this;
			}
		}));
		// Spring starts the request by reading what was sent early
		((Iterable<?>) requireNonNull(ReflectionTestUtils.getField(created, "earlySendAttempts")))
			.forEach((data) -> ((DataWithMediaType) data).getData());
	}

	@Override
	public void resume() {
		for (int added : List.of(1, 1, 100)) {
			boolean notifies;
			synchronized (this) {
				this.room += added;
				notifies = this.isWaiting.getAndSet(false);
			}
			if (notifies) {
				Race.unchecked(requireNonNull(this.writeListener)::onWritePossible);
			}
		}
	}

	@Override
	public void disconnect() {
		ReflectionTestUtils.invokeMethod(requireNonNull(this.emitter), "release");
	}

	@Override
	public synchronized boolean isReady() {
		this.isWaiting.set(this.writeListener != null && this.room <= 0);
		return !this.isWaiting.get();
	}

	@Override
	public void setWriteListener(WriteListener listener) {
		if (this.canBlock) {
			throw new UnsupportedOperationException();
		}
		this.writeListener = listener;
	}

	@Override
	public void write(int value) throws IOException {
		throw new IOException("A single byte");
	}

	@Override
	public synchronized void write(byte[] bytes, int offset, int length) {
		this.room--;
		String event = new String(bytes, offset, length, StandardCharsets.UTF_8).strip();
		if (!event.equals(":")) {
			this.received.accept(event.startsWith("data: ") ? Integer.parseInt(event.substring(6)) : GAP);
		}
	}

}

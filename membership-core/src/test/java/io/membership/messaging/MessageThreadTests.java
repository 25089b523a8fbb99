package io.membership.messaging;

import java.io.IOException;
import java.io.UncheckedIOException;

import io.membership.MessageException;
import io.membership.MessageFailure;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests for {@link MessageThread}. */
class MessageThreadTests {

	private final MessageCounters counters = new MessageCounters(() -> 0);

	@Test
	void lackOfFileDescriptorsIsAMessageException() {
		assertThatStartFails("Too many open files", new MessageThread(() -> {
			throw new UncheckedIOException(new IOException("Too many open files"));
		}, this.counters));
	}

	@Test
	void lackOfThreadsIsAMessageException() {
		assertThatStartFails("unable to create native thread", new MessageThread(() -> {
			throw new OutOfMemoryError("unable to create native thread");
		}, this.counters));
	}

	private void assertThatStartFails(String cause, MessageThread thread) {
		assertThatExceptionOfType(MessageException.class).isThrownBy(thread::startIfNeeded)
			.withMessageContaining(cause)
			.matches((ex) -> ex.reason() == MessageFailure.UNREACHABLE);
		assertThat(thread.isStarted()).isFalse();
		assertThat(this.counters.snapshot(0, 0).failures()).containsEntry(MessageFailure.UNREACHABLE, 1L);
	}

}

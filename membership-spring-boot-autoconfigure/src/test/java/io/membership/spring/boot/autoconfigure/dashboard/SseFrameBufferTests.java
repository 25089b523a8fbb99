package io.membership.spring.boot.autoconfigure.dashboard;

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link SseFrameBuffer} and {@link SseFrameCursor}.
 */
class SseFrameBufferTests {

	private final SseFrameBuffer log = new SseFrameBuffer(3, 100);

	@Test
	void returnsFramesInOrder() {
		append("a", "b");
		SseFrameCursor cursor = cursor(0);
		assertThat(read(cursor)).isEqualTo("begin");
		assertThat(read(cursor)).isEqualTo("a");
		assertThat(read(cursor)).isEqualTo("b");
		assertThat(read(cursor)).isNull();
		assertThat(cursor.stalledNanos()).isZero();
		append("c");
		assertThat(cursor.stalledNanos()).isPositive();
		assertThat(read(cursor)).isEqualTo("c");
	}

	@Test
	void resumesFromGivenFrameNumber() {
		append("a", "b", "c");
		SseFrameCursor cursor = cursor(2);
		assertThat(read(cursor)).isEqualTo("begin");
		assertThat(read(cursor)).isEqualTo("c");
	}

	@Test
	void evictsOldestFrames() {
		append("a");
		SseFrameCursor slow = cursor(0);
		append("b", "c");
		assertThat(slow.hasMissedFrames()).isFalse();
		append("d");
		assertThat(slow.hasMissedFrames()).isTrue();
		assertThat(this.log.canResumeFrom(0)).isFalse();
		assertThat(this.log.canResumeFrom(1)).isTrue();
		assertThat(this.log.canResumeFrom(4)).isTrue();
		assertThat(this.log.canResumeFrom(5)).isFalse();
		assertThat(this.log.lastNumber()).isEqualTo(4);
	}

	@Test
	void isLimitedInBytesButKeepsTheLastFrame() {
		append("x".repeat(60), "y".repeat(60));
		assertThat(this.log.canResumeFrom(0)).isFalse();
		append("z".repeat(1000));
		assertThat(this.log.canResumeFrom(1)).isFalse();
		assertThat(this.log.after(2)).hasSize(1000);
	}

	private void append(String... frames) {
		for (String frame : frames) {
			this.log.append(frame.getBytes(StandardCharsets.US_ASCII));
		}
	}

	private SseFrameCursor cursor(long number) {
		return new SseFrameCursor(this.log, number, "begin".getBytes(StandardCharsets.US_ASCII));
	}

	private static String read(SseFrameCursor cursor) {
		byte[] next = cursor.next();
		return (next != null) ? new String(next, StandardCharsets.US_ASCII) : null;
	}

}

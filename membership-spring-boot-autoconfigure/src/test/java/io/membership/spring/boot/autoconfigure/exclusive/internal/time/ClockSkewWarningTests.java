package io.membership.spring.boot.autoconfigure.exclusive.internal.time;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link ClockSkewWarning}. */
@ExtendWith(OutputCaptureExtension.class)
class ClockSkewWarningTests {

	@Test
	void warnsOnceForEachTimeThatTheClocksDriftApart(CapturedOutput output) {
		ClockSkewWarning warning = new ClockSkewWarning();
		LongStream.of(4_000, 60_000, 61_000, 0, -8_000).forEach((skew) -> warning.check(100_000 + skew, 100_000));
		assertThat(output).containsOnlyOnce("ahead of").contains("60 s ahead of", "8 s behind");
	}

}

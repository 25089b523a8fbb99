package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.SchedulingSupport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.function.SingletonSupplier;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that exclusive jobs keep running if Spring's scheduled tasks are not recognized.
 */
class SchedulingFallbackTests extends AbstractJobInstanceTests {

	@ParameterizedTest
	@CsvSource({ "DIRECT_CALLS, true, job.pay", "DIRECT_CALLS, false, payouts", "NONE, true, payouts" })
	void jobRunsOnce(SchedulingSupport support, boolean isDirect, String recordedJob) {
		Instance only = new Instance(isDirect ? Yearly.class : Caller.class);
		ReflectionTestUtils.setField(only.work.scheduler(), "support", SingletonSupplier.of(support));
		only.acquireLock().heartbeat().triggerScheduledTasks();

		assertThat(only.awaitRuns(2).get(0).job()).isEqualTo(recordedJob);
		assertThat(only.calls).hasSize(1);
	}

}

package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.schedule.SchedulingSupport;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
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
		Instance only = new Instance(isDirect ? DirectJob.class : CallingJob.class, "support=" + support);
		only.acquireLock().heartbeat().triggerScheduledTasks();

		assertThat(only.awaitRuns(2).get(0).job()).isEqualTo(recordedJob);
		assertThat(only.calls).hasSize(1);
	}

	@Import(FallbackInstaller.class)
	static class DirectJob extends Yearly {

	}

	@Import(FallbackInstaller.class)
	static class CallingJob extends Caller {

	}

	/** Replaces the result of the trial before any job is registered. */
	static class FallbackInstaller implements BeanPostProcessor, EnvironmentAware {

		private SchedulingSupport support;

		@Override
		public void setEnvironment(Environment environment) {
			this.support = environment.getRequiredProperty("support", SchedulingSupport.class);
		}

		@Override
		public Object postProcessBeforeInitialization(Object bean, String name) {
			if (bean instanceof JdbcExclusiveWork work) {
				ReflectionTestUtils.setField(work.scheduler(), "support", SingletonSupplier.of(this.support));
			}
			return bean;
		}

	}

}

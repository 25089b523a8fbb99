package io.membership.spring.boot.test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.NodeState;
import io.membership.spring.boot.ownership.OwnerOnly;
import io.membership.spring.boot.ownership.OwnershipChangedEvent;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for owner-only jobs and roles on a {@link TestMesh}.
 */
@SpringBootTest(properties = "membership.ownership.roles=queue")
@Import({ TestMeshOwnershipTests.Job.class, TestMeshOwnershipTests.Consumer.class, TestMeshOwnershipTests.LateJob.class,
		TestMeshOwnershipTests.LateReport.class })
@AutoConfigureTestMembership
@Timeout(60)
class TestMeshOwnershipTests {

	@Autowired
	private TestMesh mesh;

	@Autowired
	private Job job;

	@RepeatedTest(2)
	void ownAllAndOwnNothingSwitchOwnership() {
		assertThat(this.job.run()).isEqualTo("done");
		this.mesh.ownNothing();
		assertThat(this.job.run()).isNull();
		this.mesh.ownAll();
		assertThat(this.job.run()).isEqualTo("done");
		this.mesh.ownNothing();
	}

	@RepeatedTest(2)
	void roleIsGrantedAndRevoked(@Autowired Consumer consumer) {
		assertThat(consumer.running).isTrue();
		this.mesh.ownNothing();
		assertThat(consumer.running).isFalse();
		this.mesh.ownAll();
		assertThat(consumer.running).isTrue();
	}

	@RepeatedTest(2)
	void weightThatATestHasRaisedIsRestored(@Autowired Membership membership) {
		assertThat(this.job.run()).isEqualTo("done");
		membership.ownership("job").takePart(100);
	}

	@RepeatedTest(2)
	void weightOfALazyBeanIsRestored(@Autowired ObjectProvider<LateReport> late, @Autowired Membership membership) {
		LateReport report = late.getObject();
		this.mesh.run(Duration.ofSeconds(3));
		assertThat(report.run()).isEqualTo("done");
		membership.ownership("report").takePart(100);
	}

	@RepeatedTest(2)
	void jobOfATestDoesNotReturnAfterAPause(@Autowired ConfigurableApplicationContext context,
			@Autowired Membership membership) {
		context.pause();
		context.restart();
		this.mesh.run(Duration.ofSeconds(3));
		assertThat(membership.ownership("temporary").isMine()).isFalse();
		membership.ownership("temporary").takePart();
	}

	@RepeatedTest(2)
	void jobOfATestStartsWithTheDefaultWeight(@Autowired Membership membership) {
		membership.ownership("weighted").takePart();
		assertThat(NodeState.weight(membership, "weighted")).isOne();
		membership.ownership("weighted").takePart(100);
	}

	@Test
	void startupCallbacksHaveRun() {
		assertThat(this.job.starts()).containsExactlyInAnyOrder("started", "runner", "ready");
	}

	@RepeatedTest(2)
	void jobOfLazyBeanStaysRegistered(@Autowired ObjectProvider<LateJob> late) {
		this.mesh.ownNothing();
		LateJob lateJob = late.getObject();
		this.mesh.run(Duration.ofSeconds(3));
		assertThat(lateJob.run()).isNull();
		assertThat(this.job.run()).isNull();
		this.mesh.ownAll();
		assertThat(lateJob.run()).isEqualTo("done");
		assertThat(this.job.run()).isEqualTo("done");
	}

	@Lazy
	static class LateJob {

		@OwnerOnly("late")
		String run() {
			return "done";
		}

	}

	@Lazy
	static class LateReport {

		@OwnerOnly("report")
		String run() {
			return "done";
		}

	}

	static class Job implements ApplicationRunner {

		private final List<String> starts = new CopyOnWriteArrayList<>();

		List<String> starts() {
			return this.starts;
		}

		@EventListener(ApplicationStartedEvent.class)
		@OwnerOnly("job")
		void started() {
			this.starts.add("started");
		}

		@Override
		@OwnerOnly("job")
		public void run(ApplicationArguments arguments) {
			this.starts.add("runner");
		}

		@EventListener(ApplicationReadyEvent.class)
		@OwnerOnly("job")
		void ready() {
			this.starts.add("ready");
		}

		@OwnerOnly("job")
		String run() {
			return "done";
		}

	}

	static class Consumer {

		private volatile boolean running;

		@EventListener
		void onChange(OwnershipChangedEvent event) {
			this.running = event.isMine();
		}

	}

}

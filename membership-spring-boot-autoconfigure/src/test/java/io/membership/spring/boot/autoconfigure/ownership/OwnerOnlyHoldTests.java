package io.membership.spring.boot.autoconfigure.ownership;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.Ownership;
import io.membership.spring.boot.autoconfigure.MockNodes;
import io.membership.spring.boot.ownership.OwnerOnly;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

/** Tests when calls and roles take and close their holds, on a mocked node. */
class OwnerOnlyHoldTests {

	private static final MemberUri SELF = MemberUri.of("new", 1);

	private static final MemberUri OTHER = MemberUri.of("old", 1);

	private final Membership node = MockNodes.withEngine(mock(Membership.class, RETURNS_DEEP_STUBS));

	private final Ownership ownership = mock();

	private final Ownership.Hold hold = mock();

	private final ApplicationContextRunner plainRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(MembershipOwnershipAutoConfiguration.class));

	private final ApplicationContextRunner contextRunner = this.plainRunner.withBean(Membership.class, () -> this.node);

	@BeforeEach
	void own() {
		given(this.node.ownership("job")).willReturn(this.ownership);
		given(this.node.myself()).willReturn(member(SELF, null));
		given(this.node.member(OTHER)).willReturn(Optional.of(member(OTHER, null)));
		given(this.ownership.isMine()).willReturn(true);
		given(this.ownership.tryHold(Ownership.WHOLE)).willReturn(this.hold);
		given(this.ownership.owners(Ownership.WHOLE, 2)).willReturn(List.of(SELF, OTHER));
	}

	@Test
	void cronTimeThatThePredecessorHasPassedIsSkipped() {
		given(this.node.member(OTHER)).willReturn(Optional.of(member(OTHER, Duration.ofSeconds(50))));
		this.contextRunner.withBean(CronJob.class).run((context) -> {
			verify(this.hold, timeout(10_000).atLeastOnce()).close();
			assertThat(context.getBean(CronJob.class).runs()).isZero();
		});
	}

	@Test
	void nextOwnerMeasuresTheClockOfItsPredecessorOnce() {
		given(this.ownership.isMine()).willReturn(false);
		Takeover takeover = new Takeover(() -> Instant.EPOCH);
		takeover.update(new NodeCandidacy("job", this.node, this.ownership));
		takeover.update(new NodeCandidacy("job", this.node, this.ownership));
		verify(this.node).probeUri(OTHER);
	}

	@Test
	void callThatEndsTheApplicationDoesNotHoldItsJob() {
		Ownership.Hold ofCall = mock();
		this.contextRunner.withBean(Job.class).run((context) -> {
			await().until(context.getBean(OwnerOnlyJobRegistry.class).role("job")::isGranted);
			given(this.ownership.tryHold(Ownership.WHOLE)).willReturn(ofCall);
			assertThat(context.getBean(Job.class).run(() -> {
				context.getSourceApplicationContext().close();
				verify(ofCall).close();
			})).isNotNull();
		});
	}

	@Test
	void mockWithDeepStubsOwnsOnlyWhatIsStubbed() {
		Membership deep = mock(Membership.class, RETURNS_DEEP_STUBS);
		given(deep.ownership("job").isMine()).willReturn(false);
		this.plainRunner.withBean(Membership.class, () -> deep)
			.withBean(Job.class)
			.withBean(CronJob.class)
			.run((context) -> assertThat(context.getBean(Job.class).run(Thread::onSpinWait)).isNull());
	}

	private static Member member(MemberUri uri, @Nullable Duration clockDelta) {
		return new Member(uri, MemberStatus.ALIVE, 1, Map.of(), Instant.EPOCH, clockDelta, null, null);
	}

	static class Job {

		@OwnerOnly("job")
		String run(Runnable work) {
			work.run();
			return "done";
		}

	}

	@EnableScheduling
	static class CronJob {

		private final AtomicInteger runs = new AtomicInteger();

		@Scheduled(cron = "* * * * * *")
		@OwnerOnly("job")
		void run() {
			this.runs.incrementAndGet();
		}

		int runs() {
			return this.runs.get();
		}

	}

}

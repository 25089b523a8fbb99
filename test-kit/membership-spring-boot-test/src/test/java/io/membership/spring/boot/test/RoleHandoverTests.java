package io.membership.spring.boot.test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.membership.Membership;
import io.membership.Ownership;
import io.membership.spring.boot.ownership.OwnerOnly;
import io.membership.spring.boot.ownership.OwnershipChangedEvent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests how long the next owner of a job or role waits for the application. */
@SpringBootTest(properties = "membership.ownership.roles=queue,reports")
@Import({ RoleHandoverTests.Jobs.class, RoleHandoverTests.Consumer.class })
@AutoConfigureTestMembership
@Timeout(60)
class RoleHandoverTests {

	private static final Duration SHORT_GAP = Duration.ofMillis(100);

	private static final Duration PERIOD = Duration.ofSeconds(1);

	@Autowired
	private TestMesh mesh;

	@Autowired
	private Jobs jobs;

	@Autowired
	private ConfigurableApplicationContext context;

	private Membership peer;

	@BeforeEach
	void addPeer() {
		this.peer = this.mesh.addPeer("b:3301").membership();
		// An application whose seeds have not answered claims its jobs again
		this.mesh.run(PERIOD);
	}

	@Test
	void runningCallHoldsItsJob() {
		assertThat(this.jobs.<Boolean>call(() -> isTakenWithin("job", PERIOD.multipliedBy(5)))).isFalse();
		assertThat(isTakenWithin("job", SHORT_GAP)).isTrue();
	}

	@Test
	void asyncCallHoldsItsJob() {
		CompletableFuture<Boolean> hasBegun = new CompletableFuture<>();
		CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
		this.jobs.callAsync(() -> hasBegun.complete(true) && mayEnd.join());
		hasBegun.join();
		assertThat(isTakenWithin("job", PERIOD.multipliedBy(5))).isFalse();
		mayEnd.complete(true);
		await().until(() -> isTakenWithin("job", Duration.ofMillis(10)));
	}

	@Test
	void incompleteFutureHoldsItsJob() {
		CompletableFuture<Boolean> result = this.jobs.call(CompletableFuture::new);
		assertThat(isTakenWithin("job", PERIOD.multipliedBy(5))).isFalse();
		result.complete(true);
		assertThat(isTakenWithin("job", SHORT_GAP)).isTrue();
	}

	@Test
	void subscriptionHoldsItsJob() {
		Disposable subscription = this.jobs.never().subscribe();
		assertThat(isTakenWithin("job", PERIOD.multipliedBy(5))).isFalse();
		subscription.dispose();
		assertThat(isTakenWithin("job", SHORT_GAP)).isTrue();
	}

	@Test
	void roleMovesOnePeriodAfterItsListenerHasReturned() {
		assertThat(isTakenWithin("queue", PERIOD.minus(SHORT_GAP))).isFalse();
		assertThat(isTakenWithin("queue", SHORT_GAP.multipliedBy(2))).isTrue();
	}

	@Test
	void roleWithoutAListenerOfItsOwnGetsOnePeriod() {
		assertThat(isTakenWithin("reports", PERIOD.minus(SHORT_GAP))).isFalse();
		assertThat(isTakenWithin("reports", SHORT_GAP.multipliedBy(2))).isTrue();
	}

	@Test
	void pausedContextHandsOverItsRolesAndTakesThemBack(@Autowired Consumer consumer) {
		this.context.pause();
		this.peer.ownership("queue").takePart();
		this.peer.ownership("job").takePart();
		this.mesh.run(PERIOD.multipliedBy(2));
		assertThat(this.peer.ownership("queue").owners(Ownership.WHOLE, 2)).containsExactly(this.peer.myself().uri());
		assertThat(this.peer.ownership("job").isMine()).isTrue();
		this.context.restart();
		this.peer.ownership("queue").withdraw();
		this.mesh.run(PERIOD.multipliedBy(2));
		assertThat(consumer.isRunning).isTrue();
	}

	/** Lets the peer win a job, and returns whether it gets the job in time. */
	private boolean isTakenWithin(String job, Duration time) {
		Ownership ownership = this.peer.ownership(job);
		ownership.takePart(Ownership.MAX_WEIGHT);
		assertThat(ownership.owners(Ownership.WHOLE, 1)).containsExactly(this.peer.myself().uri());
		this.mesh.run(time);
		return ownership.isMine();
	}

	@EnableAsync
	static class Jobs {

		@OwnerOnly("job")
		<T> T call(Supplier<T> work) {
			return work.get();
		}

		@Async
		@OwnerOnly("job")
		void callAsync(BooleanSupplier work) {
			boolean _ = work.getAsBoolean();
		}

		@OwnerOnly("job")
		Mono<String> never() {
			return Mono.never();
		}

	}

	static class Consumer {

		private volatile boolean isRunning;

		@EventListener(condition = "#event.work() == 'queue'")
		void onChange(OwnershipChangedEvent event) {
			this.isRunning = event.isMine();
		}

	}

}

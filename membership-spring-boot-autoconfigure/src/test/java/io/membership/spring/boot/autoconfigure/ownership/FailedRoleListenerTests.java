package io.membership.spring.boot.autoconfigure.ownership;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import io.membership.spring.boot.ownership.OwnershipChangedEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.context.annotation.AnnotationConfigUtils;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.LeaderEventPublisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests how {@link RoleEventPublisher} calls a listener again that has thrown. */
@Timeout(60)
class FailedRoleListenerTests {

	private final List<Boolean> events = new CopyOnWriteArrayList<>();

	@Test
	void onlyTheFailedListenerIsRevokedAndGrantedAgainUntilItSucceeds() {
		List<Boolean> healthy = new CopyOnWriteArrayList<>();
		try (RoleCandidate candidate = withListeners(List.of(failing(3), healthy::add))) {
			retry(candidate);
			retry(candidate);
			assertThat(this.events).containsExactly(true, false, true, false, true);
			assertThat(healthy).containsExactly(true);
			assertThat(candidate.retries).isEmpty();
			assertThat(candidate.steps).as("revocations and withdrawals").isEmpty();
		}
	}

	@Test
	void failedRevocationBeforeASuccessfulGrantCausesNoFurtherRetry() {
		try (RoleCandidate candidate = withListeners(List.of(failing(2)))) {
			retry(candidate);
			assertThat(this.events).containsExactly(true, false, true);
			assertThat(candidate.retries).isEmpty();
		}
	}

	@Test
	void delayDoublesUpToFiveMinutesForListenersThatAlwaysThrow() {
		try (RoleCandidate candidate = withListeners(List.of(failing(99), failing(99)))) {
			for (int i = 0; i < 10; i++) {
				retry(candidate);
			}
			assertThat(candidate.retryDelays).map(Duration::toSeconds)
				.containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 300L, 300L);
		}
	}

	@Test
	void lossOfTheRoleEndsTheRetriesAndTheNextGrantBeginsAgain() {
		try (RoleCandidate candidate = withListeners(List.of(failing(99)))) {
			move(candidate, true);
			assertThat(candidate.retries).as("the failed revocation adds no retry").hasSize(1);
			move(candidate, false);
			retry(candidate);
			assertThat(this.events).containsExactly(true, false, true);
			assertThat(candidate.retryDelays).map(Duration::toSeconds).containsExactly(1L, 1L);
		}
	}

	@Test
	void retryGrantsNoRoleWhoseLossIsNotYetPublished() {
		try (RoleCandidate candidate = withListeners(List.of(failing(1)))) {
			candidate.hasMoved = true;
			retry(candidate);
			assertThat(this.events).containsExactly(true, false);
			candidate.hasMoved = false;
			retry(candidate);
			assertThat(this.events).endsWith(true);
		}
	}

	@Test
	void listenerOfALaterChildIsCalledAgainUntilTheChildCloses() {
		try (RoleCandidate candidate = withListeners(List.of());
				GenericApplicationContext child = candidate.startChild(failing(99))) {
			retry(candidate);
			await().until(candidate.beginClosing(child).hasEnded()::getAsBoolean);
			retry(candidate);
			assertThat(this.events).containsExactly(true, false, true, false);
			assertThat(candidate.retries).isEmpty();
		}
	}

	@Test
	void listenerThatThrowsAfterClosingAChildIsCalledAgain() {
		AtomicReference<Runnable> beforeFailure = new AtomicReference<>(() -> {
		});
		Consumer<Boolean> closing = (isMine) -> {
			if (isMine) {
				beforeFailure.get().run();
			}
		};
		try (RoleCandidate candidate = withListeners(List.of(closing.andThen(failing(99))));
				GenericApplicationContext child = candidate.startChild((_) -> {
				})) {
			beforeFailure.set(() -> candidate.beginClosing(child));
			retry(candidate);
			assertThat(candidate.retries).hasSize(1);
		}
	}

	@Test
	void methodThatStopsTheTaskIsCalledBeforeTheFailedMethodOfItsClass() {
		try (RoleCandidate candidate = start((context) -> {
			AnnotationConfigUtils.registerAnnotationConfigProcessors(context);
			context.registerBean(SeparateMethods.class, () -> new SeparateMethods(failing(1)));
		})) {
			retry(candidate);
			assertThat(this.events).containsExactly(true, false, true);
			assertThat(candidate.steps).isEmpty();
		}
	}

	@Test
	void listenerOfSpringIntegrationsEventsIsCalledAgain() {
		Consumer<Boolean> listener = failing(1);
		try (RoleCandidate candidate = start((context) -> {
			context.registerBean(LeaderRoleListener.class, () -> new IntegrationLeaderEventAdapter(context,
					context.getBeanProvider(LeaderEventPublisher.class)));
			context.addApplicationListener((event) -> {
				if (event instanceof AbstractLeaderEvent change) {
					listener.accept(change.getContext().isLeader());
				}
			});
		})) {
			retry(candidate);
			assertThat(this.events).containsExactly(true, false, true);
		}
	}

	@Test
	void listenersBehindTheApplicationsMulticasterAreNotCalledAgain() {
		try (RoleCandidate candidate = start((context) -> {
			context.registerBean("applicationEventMulticaster", SimpleApplicationEventMulticaster.class,
					() -> new SimpleApplicationEventMulticaster());
			context.addApplicationListener(RoleCandidate.listener(failing(1)));
		})) {
			assertThat(candidate.retries).isEmpty();
			try (GenericApplicationContext _ = candidate.startChild((_) -> {
				throw new IllegalStateException("on purpose");
			})) {
				retry(candidate);
			}
			assertThat(this.events).containsExactly(true);
		}
	}

	/** Returns a listener that throws at the first events, of either kind. */
	private Consumer<Boolean> failing(int failures) {
		return (isMine) -> {
			this.events.add(isMine);
			if (this.events.size() <= failures) {
				throw new IllegalStateException("on purpose");
			}
		};
	}

	private static RoleCandidate withListeners(List<Consumer<Boolean>> listeners) {
		return start(
				(context) -> listeners.stream().map(RoleCandidate::listener).forEach(context::addApplicationListener));
	}

	private static RoleCandidate start(Consumer<GenericApplicationContext> initializer) {
		return new RoleCandidate(() -> {
		}, initializer);
	}

	private static void retry(RoleCandidate candidate) {
		candidate.retries.removeFirst().run();
		candidate.awaitQueuedTasks();
	}

	private static void move(RoleCandidate candidate, boolean hasMoved) {
		candidate.hasMoved = hasMoved;
		candidate.changeOwners();
		candidate.awaitQueuedTasks();
	}

	record SeparateMethods(Consumer<Boolean> task) {

		@EventListener(classes = OwnershipChangedEvent.class, condition = "event.payload.isMine()")
		void start() {
			this.task.accept(true);
		}

		@EventListener(classes = OwnershipChangedEvent.class, condition = "!event.payload.isMine()")
		void stop() {
			this.task.accept(false);
		}

	}

}

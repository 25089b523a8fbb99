package io.membership.spring.boot.autoconfigure.ownership;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.Ownership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.internal.ShutdownDeadline;
import io.membership.spring.boot.ownership.OwnershipChangedEvent;
import io.membership.testsupport.Race;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;

/**
 * A {@link RoleOwnershipTracker} that holds its role and has one listener. It uses no
 * mocks, because Mockito does not start under Fray.
 */
final class RoleCandidate implements AutoCloseable {

	static final String LISTENER_RETURNED = "listener returned";

	static final String RELEASED = "released";

	/** The end of the listener's call for the revocation, and the end of each hold. */
	final List<String> steps = new CopyOnWriteArrayList<>();

	final RoleOwnershipTracker role;

	/** The delay of each retry. A retry runs only when the test calls it. */
	final List<Duration> retryDelays = new CopyOnWriteArrayList<>();

	final List<Runnable> retries = new CopyOnWriteArrayList<>();

	volatile boolean declinesWork;

	volatile boolean hasMoved;

	volatile boolean hasWithdrawn;

	volatile boolean hasHoldTimedOut;

	/** Runs whenever the tracker asks whether its node is the owner. */
	volatile Runnable onOwnerCheck = () -> {
	};

	private final GenericApplicationContext context = new GenericApplicationContext();

	private final Ownership ownership = proxy(Ownership.class, (_, method, _) -> answer(method.getName()));

	RoleCandidate(Race.Action onRevocation) {
		this(onRevocation, (_) -> {
		});
	}

	RoleCandidate(Race.Action onRevocation, Consumer<GenericApplicationContext> initializer) {
		initializer.accept(this.context);
		this.context.addApplicationListener((event) -> {
			Object payload = (event instanceof PayloadApplicationEvent<?> wrapper) ? wrapper.getPayload() : event;
			if (payload.equals(new OwnershipChangedEvent("audit", false))) {
				Race.unchecked(onRevocation);
				this.steps.add(LISTENER_RETURNED);
			}
		});
		this.context.refresh();
		this.role = new RoleOwnershipTracker("audit", new MembershipOwnershipProperties(), () -> this.declinesWork,
				Platform.REAL);
		this.role.registerCandidate(
				proxy(Membership.class, (_, method, _) -> method.getName().equals("ownership") ? this.ownership : null),
				Duration.ofSeconds(30));
		this.role.publishEventsIn(this.context, (delay) -> {
			this.retryDelays.add(delay);
			return this.retries::add;
		});
		this.role.start();
		awaitQueuedTasks();
	}

	void awaitQueuedTasks() {
		CountDownLatch hasRun = new CountDownLatch(1);
		this.role.submit(hasRun::countDown);
		Race.unchecked(hasRun::await);
	}

	/** Starts a child context, and waits until its listener knows of the role. */
	GenericApplicationContext startChild(Consumer<Boolean> listener) {
		GenericApplicationContext child = new GenericApplicationContext(this.context);
		child.addApplicationListener(listener(listener));
		child.refresh();
		awaitQueuedTasks();
		return child;
	}

	/** Begins to close a child context, as far as the parent can tell. */
	ShutdownDeadline.Work beginClosing(GenericApplicationContext child) {
		child.publishEvent(new ContextClosedEvent(child));
		return this.role.revokeIn(child);
	}

	static ApplicationListener<ApplicationEvent> listener(Consumer<Boolean> listener) {
		return (event) -> {
			if (event instanceof PayloadApplicationEvent<?> wrapper
					&& wrapper.getPayload() instanceof OwnershipChangedEvent change) {
				listener.accept(change.isMine());
			}
		};
	}

	/** Makes the role's thread look at the role, as any change in the cluster does. */
	void changeOwners() {
		this.role.onOwnersChanged(this.ownership);
	}

	private @Nullable Object answer(String method) {
		if (method.equals("withdraw")) {
			this.hasWithdrawn = true;
		}
		else if (method.equals("isMine")) {
			this.onOwnerCheck.run();
		}
		return switch (method) {
			case "isMine" -> isMine();
			case "tryHold" -> isMine() ? new RecordedHold() : null;
			case "isSettled" -> true;
			case "owners" -> List.of(MemberUri.of("other", 1));
			case "owner" -> Optional.of(MemberUri.of("other", 1));
			default -> null;
		};
	}

	private boolean isMine() {
		return !this.hasMoved && !this.hasWithdrawn;
	}

	private static <T> T proxy(Class<T> type, InvocationHandler handler) {
		return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type }, handler));
	}

	@Override
	public void close() {
		this.role.close();
		this.context.close();
	}

	private final class RecordedHold implements Ownership.Hold {

		@Override
		public boolean isValid() {
			return !RoleCandidate.this.hasHoldTimedOut;
		}

		@Override
		public void close() {
			RoleCandidate.this.steps.add(RELEASED);
		}

	}

}

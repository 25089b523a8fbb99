package io.membership.node;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MembershipObserver;
import io.membership.concurrent.ErrorReporter;
import org.jspecify.annotations.Nullable;

/**
 * Forwards each call to all observers. If an observer throws an exception, this class
 * reports the exception and calls the remaining observers. The exception does not reach
 * the protocol code that made the call.
 */
final class CompositeObserver implements MembershipObserver {

	private final MembershipObserver[] observers;

	private final ErrorReporter errors;

	private volatile boolean isEnabled = true;

	CompositeObserver(List<MembershipObserver> observers, ErrorReporter errors) {
		this.observers = observers.toArray(MembershipObserver[]::new);
		this.errors = errors;
	}

	void setEnabled(boolean isEnabled) {
		this.isEnabled = isEnabled;
	}

	@Override
	public void sent(MessageType type, int bytes) {
		forEach(MembershipObserver::sent, type, bytes);
	}

	@Override
	public void received(MessageType type) {
		forEach((observer, argument, _) -> observer.received(argument), type, 0);
	}

	@Override
	public void receivedBytes(int bytes) {
		forEach((observer, count, _) -> observer.receivedBytes(count), bytes, 0);
	}

	@Override
	public void dropped(DropReason reason) {
		forEach((observer) -> observer.dropped(reason));
	}

	@Override
	public void probed(ProbeOutcome outcome, Duration elapsed) {
		forEach(MembershipObserver::probed, outcome, elapsed);
	}

	@Override
	public void paused(Duration duration) {
		forEach((observer) -> observer.paused(duration));
	}

	@Override
	public void healthChanged(int multiplier) {
		forEach((observer) -> observer.healthChanged(multiplier));
	}

	@Override
	public void statusChanged(@Nullable MemberStatus from, MemberStatus to) {
		forEach((observer) -> observer.statusChanged(from, to));
	}

	@Override
	public void listenerFailed() {
		forEach(MembershipObserver::listenerFailed);
	}

	@Override
	public void eventsCoalesced() {
		forEach(MembershipObserver::eventsCoalesced);
	}

	@Override
	public void protocolFailed() {
		forEach(MembershipObserver::protocolFailed);
	}

	@Override
	public void seedsFailed() {
		forEach(MembershipObserver::seedsFailed);
	}

	@Override
	public void eventPublished() {
		forEach(MembershipObserver::eventPublished);
	}

	@Override
	public void eventHeard(Duration delay) {
		forEach((observer) -> observer.eventHeard(delay));
	}

	@Override
	public void eventsRepaired(int count) {
		forEach((observer) -> observer.eventsRepaired(count));
	}

	@Override
	public void eventRefused() {
		forEach(MembershipObserver::eventRefused);
	}

	@Override
	public void eventsMissed(long count) {
		forEach((observer) -> observer.eventsMissed(count));
	}

	private void forEach(Consumer<MembershipObserver> call) {
		forEach((observer, argument, _) -> argument.accept(observer), call, 0);
	}

	/**
	 * Calls every observer. The arguments are passed separately instead of being captured
	 * by the lambda, so that the calls made for each packet allocate nothing.
	 */
	private <A, B> void forEach(Notification<A, B> notification, A first, B second) {
		if (!this.isEnabled) {
			return;
		}
		for (MembershipObserver observer : this.observers) {
			try {
				notification.apply(observer, first, second);
			}
			catch (Throwable ex) {
				this.errors.report("an observer", ex);
			}
		}
	}

	@FunctionalInterface
	private interface Notification<A, B> {

		void apply(MembershipObserver observer, A first, B second);

	}

}

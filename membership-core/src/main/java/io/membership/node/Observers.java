package io.membership.node;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MembershipObserver;
import org.jspecify.annotations.Nullable;

/**
 * Forwards each call to all observers. An exception from one observer is reported, and
 * neither skips the other observers nor aborts the protocol's current step.
 */
final class Observers implements MembershipObserver {

	private final MembershipObserver[] observers;

	private final Failures failures;

	Observers(List<MembershipObserver> observers, Failures failures) {
		this.observers = observers.toArray(MembershipObserver[]::new);
		this.failures = failures;
	}

	@Override
	public void sent(MessageType type, int bytes) {
		each(MembershipObserver::sent, type, bytes);
	}

	@Override
	public void received(MessageType type) {
		each((observer, what, none) -> observer.received(what), type, 0);
	}

	@Override
	public void receivedBytes(int bytes) {
		each((observer, count, none) -> observer.receivedBytes(count), bytes, 0);
	}

	@Override
	public void dropped(DropReason reason) {
		each((observer) -> observer.dropped(reason));
	}

	@Override
	public void probed(ProbeOutcome outcome, Duration elapsed) {
		each(MembershipObserver::probed, outcome, elapsed);
	}

	@Override
	public void paused(Duration duration) {
		each((observer) -> observer.paused(duration));
	}

	@Override
	public void healthChanged(int multiplier) {
		each((observer) -> observer.healthChanged(multiplier));
	}

	@Override
	public void statusChanged(@Nullable MemberStatus from, MemberStatus to) {
		each((observer) -> observer.statusChanged(from, to));
	}

	@Override
	public void listenerFailed() {
		each(MembershipObserver::listenerFailed);
	}

	@Override
	public void eventsCoalesced() {
		each(MembershipObserver::eventsCoalesced);
	}

	@Override
	public void protocolFailed() {
		each(MembershipObserver::protocolFailed);
	}

	@Override
	public void seedsFailed() {
		each(MembershipObserver::seedsFailed);
	}

	@Override
	public void eventPublished() {
		each(MembershipObserver::eventPublished);
	}

	@Override
	public void eventHeard(Duration delay) {
		each((observer) -> observer.eventHeard(delay));
	}

	@Override
	public void eventsRepaired(int count) {
		each((observer) -> observer.eventsRepaired(count));
	}

	@Override
	public void eventRefused() {
		each(MembershipObserver::eventRefused);
	}

	private void each(Consumer<MembershipObserver> call) {
		each((observer, what, none) -> what.accept(observer), call, 0);
	}

	/**
	 * Passes the arguments separately, so that the calls for each packet do not allocate
	 * a capturing lambda.
	 */
	private <A, B> void each(Report<A, B> report, A first, B second) {
		for (MembershipObserver observer : this.observers) {
			try {
				report.to(observer, first, second);
			}
			catch (Throwable ex) {
				this.failures.report("an observer", ex);
			}
		}
	}

	@FunctionalInterface
	private interface Report<A, B> {

		void to(MembershipObserver observer, A first, B second);

	}

}

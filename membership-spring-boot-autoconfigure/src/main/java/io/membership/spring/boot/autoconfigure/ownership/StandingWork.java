package io.membership.spring.boot.autoconfigure.ownership;

import java.util.Collection;
import java.util.List;

import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.ContextPublisher;
import io.membership.spring.boot.ownership.OwnershipChangedEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * All work that runs all the time at its owner. Being in the last phase, it ends here
 * before the node leaves and others take over.
 */
final class StandingWork implements SmartLifecycle, DisposableBean {

	private static final Logger logger = LoggerFactory.getLogger(StandingWork.class);

	private final ObjectProvider<RoleObserver> observers;

	private final List<OwnedRole> roles;

	private volatile boolean running;

	StandingWork(Collection<String> names, OwnedWork works, Platform platform, AbstractApplicationContext context,
			ObjectProvider<RoleObserver> observers) {
		this.observers = observers;
		this.roles = names.stream().distinct().map((name) -> {
			ContextPublisher listeners = new ContextPublisher(context,
					(failure) -> logger.error("A listener failed: role={}", name, failure));
			return new OwnedRole(name, works, platform, (role) -> tell(role, listeners));
		}).toList();
	}

	/** A context that starts later hears of the roles that this instance has then. */
	private void tell(OwnedRole role, ContextPublisher listeners) {
		listeners.forgetState();
		ApplicationEventPublisher publisher = role.isGranted() ? listeners::publishState : listeners;
		publisher.publishEvent(new OwnershipChangedEvent(role.name(), role.isGranted()));
		this.observers.forEach((observer) -> observer.changed(role, publisher));
	}

	@Override
	public void start() {
		this.running = true;
		this.roles.forEach(OwnedRole::start);
	}

	@Override
	public void stop() {
		this.roles.forEach(OwnedRole::stop);
		this.running = false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public void destroy() {
		this.roles.forEach(OwnedRole::close);
	}

}

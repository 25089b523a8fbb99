package io.membership.spring.boot.autoconfigure.stomp;

import java.util.List;
import java.util.function.Consumer;

import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.messaging.simp.SimpAttributes;
import org.springframework.messaging.simp.SimpAttributesContextHolder;
import org.springframework.web.socket.messaging.AbstractSubProtocolEvent;
import org.springframework.web.socket.messaging.SessionConnectEvent;
import org.springframework.web.socket.messaging.SessionConnectedEvent;
import org.springframework.web.socket.messaging.SessionDisconnectEvent;

/**
 * Removes a session that a registry has added after the session had closed. Spring
 * publishes the events of a session on different threads. If a client disconnects right
 * after its {@code CONNECT} frame, the {@link SessionDisconnectEvent} can therefore come
 * first.
 * <p>
 * This listener runs after the registries, and repeats the disconnect event for them. It
 * keeps that event in the session's attributes instead of remembering the session id,
 * because a SockJS client can use an id again. Thread-safe.
 */
final class ClosedSessionCleaner implements ApplicationListener<AbstractSubProtocolEvent>, Ordered {

	private static final String ATTRIBUTE = ClosedSessionCleaner.class.getName() + ".DISCONNECT";

	private final List<Consumer<SessionDisconnectEvent>> registries;

	ClosedSessionCleaner(List<Consumer<SessionDisconnectEvent>> registries) {
		this.registries = registries;
	}

	@Override
	public void onApplicationEvent(AbstractSubProtocolEvent event) {
		SimpAttributes session = SimpAttributesContextHolder.getAttributes();
		if (session == null) {
			return;
		}
		if (event instanceof SessionDisconnectEvent disconnect) {
			session.setAttribute(ATTRIBUTE, disconnect);
			// Another thread may have added the session since the registries got this
			// event
			remove(disconnect);
		}
		else if ((event instanceof SessionConnectEvent || event instanceof SessionConnectedEvent)
				&& session.getAttribute(ATTRIBUTE) instanceof SessionDisconnectEvent disconnect) {
			remove(disconnect);
		}
	}

	private void remove(SessionDisconnectEvent disconnect) {
		this.registries.forEach((registry) -> registry.accept(disconnect));
	}

	/** Listeners with the same order run in the order in which they were created. */
	@Override
	public int getOrder() {
		return LOWEST_PRECEDENCE;
	}

}

package io.membership.spring.boot.autoconfigure.stomp;

import java.security.Principal;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.support.BoundedMap;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationListener;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.user.DestinationUserNameProvider;
import org.springframework.web.socket.messaging.AbstractSubProtocolEvent;
import org.springframework.web.socket.messaging.SessionConnectEvent;
import org.springframework.web.socket.messaging.SessionConnectedEvent;
import org.springframework.web.socket.messaging.SessionDisconnectEvent;

/**
 * Tracks the STOMP sessions of this instance and their users. Unlike Spring's user
 * registry, it includes anonymous sessions, and knows a session before its second frame
 * is handled. Thread-safe.
 */
final class LocalSessions implements ApplicationListener<AbstractSubProtocolEvent> {

	private static final int MAX_CLOSED_SESSIONS = 4096;

	private final Map<String, Optional<String>> userBySession = new ConcurrentHashMap<>();

	/** A controller may still handle the last messages of these sessions. */
	private final Map<String, Optional<String>> userByClosedSession = Collections
		.synchronizedMap(new BoundedMap<>(MAX_CLOSED_SESSIONS));

	/** Returns the name by which user destinations address a principal. */
	static @Nullable String nameOf(@Nullable Principal user) {
		if (user instanceof DestinationUserNameProvider provider) {
			return provider.getDestinationUserName();
		}
		return (user != null) ? user.getName() : null;
	}

	@Override
	public void onApplicationEvent(AbstractSubProtocolEvent event) {
		String session = SimpMessageHeaderAccessor.getSessionId(event.getMessage().getHeaders());
		if (session == null) {
			return;
		}
		if (event instanceof SessionConnectEvent) {
			this.userBySession.put(session, Optional.ofNullable(nameOf(event.getUser())));
		}
		else if (event instanceof SessionConnectedEvent) {
			this.userBySession.replace(session, Optional.ofNullable(nameOf(event.getUser())));
		}
		else if (event instanceof SessionDisconnectEvent) {
			Optional<String> user = this.userBySession.get(session);
			if (user != null) {
				this.userByClosedSession.put(session, user);
				this.userBySession.remove(session);
			}
		}
	}

	/** Returns whether a session has recently closed here, and was another user's. */
	boolean wasClosedByAnotherUser(String session, String addressee) {
		Optional<String> user = this.userByClosedSession.get(session);
		return user != null && !addressee.equals(user.orElse(null));
	}

	boolean contains(String session) {
		return this.userBySession.containsKey(session);
	}

	/**
	 * Returns whether a session is open here and belongs to an addressee, which is a user
	 * name or the session's own id.
	 */
	boolean belongsTo(String session, String addressee) {
		Optional<String> user = this.userBySession.get(session);
		return user != null && (addressee.equals(session) || addressee.equals(user.orElse(null)));
	}

}

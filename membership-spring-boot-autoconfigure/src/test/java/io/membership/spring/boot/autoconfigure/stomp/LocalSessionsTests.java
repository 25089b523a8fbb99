package io.membership.spring.boot.autoconfigure.stomp;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import org.springframework.messaging.Message;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.messaging.SessionConnectEvent;
import org.springframework.web.socket.messaging.SessionConnectedEvent;
import org.springframework.web.socket.messaging.SessionDisconnectEvent;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests to which user {@link LocalSessions} attributes a session. */
class LocalSessionsTests {

	private final LocalSessions sessions = new LocalSessions();

	@Test
	void sessionBelongsToItsUserBeforeTheBrokerHasAnswered() {
		connect("s", "alice");
		assertThat(this.sessions.belongsTo("s", "alice")).isTrue();
		assertThat(this.sessions.belongsTo("s", "Alice")).isFalse();
	}

	@Test
	void sessionBelongsToTheUserThatAnInterceptorHasAuthenticatedLater() {
		connect("s", "guest");
		this.sessions.onApplicationEvent(new SessionConnectedEvent(this, frame("s"), () -> "alice"));
		assertThat(this.sessions.belongsTo("s", "alice")).isTrue();
		assertThat(this.sessions.belongsTo("s", "guest")).isFalse();
	}

	@Test
	void usersOfOnlyTheLatestClosedSessionsAreKept() {
		IntStream.rangeClosed(0, 4096).mapToObj(String::valueOf).forEach((session) -> {
			connect(session, "alice");
			this.sessions
				.onApplicationEvent(new SessionDisconnectEvent(this, frame(session), session, CloseStatus.NORMAL));
		});
		assertThat(this.sessions.wasClosedByAnotherUser("0", "bob")).isFalse();
		assertThat(this.sessions.wasClosedByAnotherUser("1", "bob")).isTrue();
	}

	private void connect(String session, String user) {
		this.sessions.onApplicationEvent(new SessionConnectEvent(this, frame(session), () -> user));
	}

	private static Message<byte[]> frame(String session) {
		SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create();
		headers.setSessionId(session);
		return MessageBuilder.createMessage(new byte[0], headers.getMessageHeaders());
	}

}

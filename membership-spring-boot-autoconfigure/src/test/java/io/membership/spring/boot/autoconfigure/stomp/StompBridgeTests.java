package io.membership.spring.boot.autoconfigure.stomp;

import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.Messages;
import io.membership.ReceivedMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.messaging.Message;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.broker.SimpleBrokerMessageHandler;
import org.springframework.messaging.simp.user.DefaultUserDestinationResolver;
import org.springframework.messaging.simp.user.UserDestinationMessageHandler;
import org.springframework.messaging.support.ExecutorSubscribableChannel;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.web.socket.messaging.DefaultSimpUserRegistry;
import org.springframework.web.socket.messaging.SessionConnectEvent;
import org.springframework.web.socket.messaging.SessionConnectedEvent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests which sessions receive a user's message, with Spring's handlers on synchronous
 * channels.
 */
class StompBridgeTests {

	private static final String TOPIC = "membership.stomp/shop";

	private static final String SUBSCRIPTION = "/user/queue/x";

	private static final String TO_ALICE = "/user/alice/queue/x";

	private final List<String> receivingSessions = new ArrayList<>();

	private final Instance local = new Instance(this.receivingSessions);

	private final Instance remote = new Instance(this.receivingSessions);

	StompBridgeTests() {
		given(this.local.messages.publishToOthers(any(), any())).willAnswer((call) -> {
			this.remote.bridge
				.onMessage(new ReceivedMessage(MemberUri.parse("local:3301"), TOPIC, call.getArgument(1)));
			return Set.of();
		});
		this.local.connect("alice", "laptop", SUBSCRIPTION);
		this.remote.connect("alice", "phone", SUBSCRIPTION);
	}

	@Test
	void messageForARemoteSessionReachesOnlyThatSession() {
		this.local.brokerChannel.send(frame(SimpMessageType.MESSAGE, "phone", TO_ALICE));
		assertThat(this.receivingSessions).containsExactly("phone");
	}

	@Test
	void messageForAClosedSessionReachesNoOtherSessionOfItsUser() {
		this.local.brokerChannel.send(frame(SimpMessageType.MESSAGE, "closed", TO_ALICE));
		assertThat(this.receivingSessions).isEmpty();
	}

	@Test
	void messageForALocalSessionDoesNotReachARemoteWildcardSubscriber() {
		this.remote.connect("bob", "desktop", "/queue/**");
		this.local.brokerChannel.send(frame(SimpMessageType.MESSAGE, "laptop", TO_ALICE));
		assertThat(this.receivingSessions).containsExactly("laptop");
	}

	@ParameterizedTest
	@ValueSource(strings = { "*", "??????", "{id}" })
	void sessionWithAPatternAsItsIdCannotSubscribeToUserDestinations(String session) {
		this.local.connect("bob", session, SUBSCRIPTION);
		this.local.brokerChannel.send(frame(SimpMessageType.MESSAGE, "laptop", TO_ALICE));
		this.local.brokerChannel.send(frame(SimpMessageType.MESSAGE, session, "/user/bob/queue/x"));
		assertThat(this.receivingSessions).containsExactly("laptop");
	}

	@ParameterizedTest
	@ValueSource(strings = { "/queue/**", "/**", "/queue/{name}", "/queue/x-user*", "/queue/x-userphone" })
	void subscriberOfABrokerDestinationReceivesNoMessageOfAnotherSession(String subscription) {
		// The id is the end of the receiver's id, which a SockJS client can choose
		this.remote.connect("bob", "one", subscription);
		this.local.brokerChannel.send(frame(SimpMessageType.MESSAGE, "phone", TO_ALICE));
		assertThat(this.receivingSessions).containsExactly("phone");
	}

	@Test
	void sharedQueueWhoseNameResemblesAUserDestinationReachesItsSubscribers() {
		this.remote.connect("bob", "desktop", "/queue/**");
		this.local.brokerChannel.send(frame(SimpMessageType.MESSAGE, "laptop", "/queue/new-users"));
		assertThat(this.receivingSessions).containsExactly("desktop");
	}

	@Test
	void customResolverCanNameItsDestinationsDifferently() {
		Instance custom = new Instance(this.receivingSessions, (users) -> new DefaultUserDestinationResolver(users) {

			@Override
			protected String getTargetDestination(String source, String actual, String session, @Nullable String user) {
				return actual + "-user-" + session;
			}

		});
		custom.connect("alice", "tablet", SUBSCRIPTION);
		custom.brokerChannel.send(frame(SimpMessageType.MESSAGE, "tablet", TO_ALICE));
		assertThat(this.receivingSessions).containsExactly("tablet");
	}

	private static Message<byte[]> frame(SimpMessageType type, String session, @Nullable String destination) {
		SimpMessageHeaderAccessor headers = SimpMessageHeaderAccessor.create(type);
		headers.setSessionId(session);
		headers.setSubscriptionId("1");
		headers.setHeader(SimpMessageHeaderAccessor.DESTINATION_HEADER, destination);
		return MessageBuilder.createMessage(new byte[0], headers.getMessageHeaders());
	}

	private static final class Instance {

		private final Messages messages = mock();

		private final ExecutorSubscribableChannel inbound = new ExecutorSubscribableChannel();

		private final ExecutorSubscribableChannel brokerChannel = new ExecutorSubscribableChannel();

		private final DefaultSimpUserRegistry users = new DefaultSimpUserRegistry();

		private final LocalSessions sessions = new LocalSessions();

		private final StompBridge bridge;

		Instance(List<String> receivingSessions) {
			this(receivingSessions, DefaultUserDestinationResolver::new);
		}

		Instance(List<String> receivingSessions,
				Function<DefaultSimpUserRegistry, DefaultUserDestinationResolver> resolver) {
			ExecutorSubscribableChannel outbound = new ExecutorSubscribableChannel();
			outbound.subscribe((message) -> {
				if (SimpMessageHeaderAccessor.getMessageType(message.getHeaders()) == SimpMessageType.MESSAGE) {
					receivingSessions.add(String.valueOf(SimpMessageHeaderAccessor.getSessionId(message.getHeaders())));
				}
			});
			SimpleBrokerMessageHandler broker = new SimpleBrokerMessageHandler(this.inbound, outbound,
					this.brokerChannel, List.of("/queue"));
			UserDestinationMessageHandler userHandler = new UserDestinationMessageHandler(this.inbound,
					this.brokerChannel, resolver.apply(this.users));
			this.bridge = new StompBridge(this.messages, TOPIC,
					new LocalBroker(this.inbound, this.brokerChannel, broker, userHandler, "/user/", this.users),
					this.sessions);
			this.bridge.afterSingletonsInstantiated();
			broker.start();
			userHandler.start();
		}

		void connect(String name, String session, String subscription) {
			Principal user = () -> name;
			Message<byte[]> connect = frame(SimpMessageType.CONNECT, session, null);
			this.inbound.send(connect);
			this.sessions.onApplicationEvent(new SessionConnectEvent(this, connect, user));
			this.users.onApplicationEvent(new SessionConnectedEvent(this, connect, user));
			this.inbound.send(frame(SimpMessageType.SUBSCRIBE, session, subscription));
		}

	}

}

package io.membership.spring.boot.autoconfigure.stomp;

import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

import io.membership.Membership;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.simp.SimpMessageHeaderAccessor;
import org.springframework.messaging.simp.SimpMessageType;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.annotation.SendToUser;
import org.springframework.messaging.simp.annotation.SubscribeMapping;
import org.springframework.messaging.simp.config.ChannelRegistration;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.messaging.simp.user.SimpUserRegistry;
import org.springframework.messaging.support.ExecutorChannelInterceptor;
import org.springframework.stereotype.Controller;
import org.springframework.web.socket.WebSocketHandler;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;

/**
 * An application with Spring's STOMP support and the real auto-configuration, on an
 * {@link InMemoryNetwork}.
 */
final class InMemoryInstance implements AutoCloseable {

	final Interceptor inboundInterceptor = new Interceptor();

	final Interceptor brokerInterceptor = new Interceptor();

	final Interceptor outboundInterceptor = new Interceptor();

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final List<InMemoryClient> clients = new ArrayList<>();

	private final InMemoryNetwork network;

	InMemoryInstance(InMemoryNetwork network, String application, Consumer<MessageBrokerRegistry> broker) {
		this.network = network;
		TestPropertyValues.of("spring.application.name=" + application, "membership.stomp.enabled=true")
			.applyTo(this.context);
		this.context.registerBean(Membership.class, network::addNode);
		this.context.registerBean(WebSocketMessageBrokerConfigurer.class, () -> new Configurer(broker));
		this.context.register(Broker.class, Handlers.class, MembershipStompAutoConfiguration.class);
		this.context.refresh();
		network.join();
	}

	<T> T bean(Class<T> type) {
		return this.context.getBean(type);
	}

	MessageChannel inboundChannel() {
		return this.context.getBean("clientInboundChannel", MessageChannel.class);
	}

	SimpMessagingTemplate template() {
		return bean(SimpMessagingTemplate.class);
	}

	SimpUserRegistry users() {
		return bean(SimpUserRegistry.class);
	}

	/** Connects a user, or an anonymous client for {@code null}. */
	InMemoryClient connect(@Nullable String user, String... subscriptions) {
		return open(UUID.randomUUID().toString(), (user != null) ? () -> user : null).subscribe(subscriptions);
	}

	/** Connects with a chosen session id, as a SockJS client can. */
	InMemoryClient open(String session, @Nullable Principal user) {
		InMemoryClient client = new InMemoryClient(this.network,
				this.context.getBean("subProtocolWebSocketHandler", WebSocketHandler.class), session, user);
		this.clients.add(client);
		return client;
	}

	void reset() {
		List.of(this.inboundInterceptor, this.brokerInterceptor, this.outboundInterceptor).forEach(Interceptor::reset);
		this.clients.forEach(InMemoryClient::close);
		this.clients.clear();
	}

	@Override
	public void close() {
		reset();
		this.context.close();
	}

	/** How an interceptor of the application denies a message. */
	enum Denial {

		EXCEPTION, NOT_SENT, NOT_HANDLED

	}

	/** Records the messages of a channel, and denies them on request. */
	static final class Interceptor implements ExecutorChannelInterceptor {

		final List<Message<?>> seen = new ArrayList<>();

		@Nullable Denial denial;

		@Override
		public @Nullable Message<?> preSend(Message<?> message, MessageChannel channel) {
			if (SimpMessageHeaderAccessor.getMessageType(message.getHeaders()) != SimpMessageType.MESSAGE) {
				return message;
			}
			this.seen.add(message);
			if (this.denial == Denial.EXCEPTION) {
				throw new IllegalStateException("Access is denied to " + message);
			}
			return (this.denial != Denial.NOT_SENT) ? message : null;
		}

		@Override
		public @Nullable Message<?> beforeHandle(Message<?> message, MessageChannel channel, MessageHandler handler) {
			return (this.denial != Denial.NOT_HANDLED) ? message : null;
		}

		private void reset() {
			this.seen.clear();
			this.denial = null;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableWebSocketMessageBroker
	static class Broker {

	}

	@Controller
	static class Handlers {

		@MessageMapping("/all")
		@SendTo("/topic/x")
		String toAll(String text) {
			return text;
		}

		@MessageMapping("/me")
		@SendToUser("/queue/x")
		String toUser(String text) {
			return text;
		}

		@MessageMapping("/here")
		@SendToUser(destinations = "/queue/x", broadcast = false)
		String toSession(String text) {
			return text;
		}

		@SubscribeMapping("/state")
		String state() {
			return "state";
		}

	}

	private final class Configurer implements WebSocketMessageBrokerConfigurer {

		private final Consumer<MessageBrokerRegistry> broker;

		Configurer(Consumer<MessageBrokerRegistry> broker) {
			this.broker = broker;
		}

		@Override
		public void registerStompEndpoints(StompEndpointRegistry registry) {
			registry.addEndpoint("/ws");
		}

		@Override
		public void configureClientInboundChannel(ChannelRegistration registration) {
			registration.executor(InMemoryInstance.this.network).interceptors(InMemoryInstance.this.inboundInterceptor);
		}

		@Override
		public void configureClientOutboundChannel(ChannelRegistration registration) {
			registration.executor(InMemoryInstance.this.network)
				.interceptors(InMemoryInstance.this.outboundInterceptor);
		}

		@Override
		public void configureMessageBroker(MessageBrokerRegistry registry) {
			this.broker.accept(registry);
			registry.configureBrokerChannel().interceptors(InMemoryInstance.this.brokerInterceptor);
		}

	}

}

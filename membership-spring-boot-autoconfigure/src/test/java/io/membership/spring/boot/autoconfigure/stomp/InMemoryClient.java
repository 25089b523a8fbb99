package io.membership.spring.boot.autoconfigure.stomp;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.messaging.Message;
import org.springframework.messaging.simp.stomp.StompCommand;
import org.springframework.messaging.simp.stomp.StompDecoder;
import org.springframework.messaging.simp.stomp.StompEncoder;
import org.springframework.messaging.simp.stomp.StompHeaderAccessor;
import org.springframework.web.socket.BinaryMessage;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.TextMessage;
import org.springframework.web.socket.WebSocketHandler;
import org.springframework.web.socket.WebSocketMessage;
import org.springframework.web.socket.WebSocketSession;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.mockito.Mockito.RETURNS_DEFAULTS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

/** Exchanges STOMP frames with Spring's WebSocket handler through a stubbed session. */
final class InMemoryClient {

	private final List<Message<byte[]>> received = new ArrayList<>();

	private final Map<String, Object> attributes = new HashMap<>();

	private final InMemoryNetwork network;

	private final WebSocketHandler handler;

	private final String id;

	private final WebSocketSession session;

	private boolean isOpen = true;

	private int subscriptions;

	InMemoryClient(InMemoryNetwork network, WebSocketHandler handler, String id, @Nullable Principal user) {
		this.network = network;
		this.handler = handler;
		this.id = id;
		this.session = mock(withSettings().stubOnly().defaultAnswer((call) -> switch (call.getMethod().getName()) {
			case "getId" -> id;
			case "getPrincipal" -> user;
			case "getAttributes" -> this.attributes;
			case "isOpen" -> this.isOpen;
			case "sendMessage" -> {
				this.received.addAll(decode(call.getArgument(0)));
				yield null;
			}
			default -> RETURNS_DEFAULTS.answer(call);
		}));
		assertThatNoException().isThrownBy(() -> handler.afterConnectionEstablished(this.session));
		write(StompCommand.CONNECT, new byte[0], "accept-version", "1.2");
	}

	private static List<Message<byte[]>> decode(WebSocketMessage<?> message) {
		return new StompDecoder().decode((message instanceof TextMessage text) ? ByteBuffer.wrap(text.asBytes())
				: ((BinaryMessage) message).getPayload());
	}

	String id() {
		return this.id;
	}

	/** Subscribes with the ids 0, 1 and so on. */
	InMemoryClient subscribe(String... destinations) {
		for (String destination : destinations) {
			write(StompCommand.SUBSCRIBE, new byte[0], "id", String.valueOf(this.subscriptions++), "destination",
					destination);
		}
		return this;
	}

	void send(String destination, String text) {
		write(StompCommand.SEND, text.getBytes(StandardCharsets.UTF_8), "destination", destination);
	}

	/**
	 * Sends a frame, and runs all that follows from it.
	 * @param headers the names and values, in alternation
	 */
	void write(StompCommand command, byte[] body, String... headers) {
		StompHeaderAccessor accessor = StompHeaderAccessor.create(command);
		for (int i = 0; i < headers.length; i += 2) {
			accessor.addNativeHeader(headers[i], headers[i + 1]);
		}
		BinaryMessage frame = new BinaryMessage(new StompEncoder().encode(accessor.getMessageHeaders(), body));
		assertThatNoException().isThrownBy(() -> this.handler.handleMessage(this.session, frame));
		this.network.settle();
	}

	/** Returns the {@code MESSAGE} frames since the last call. */
	List<Message<byte[]>> takeMessages() {
		this.network.settle();
		List<Message<byte[]>> messages = this.received.stream()
			.filter((frame) -> StompHeaderAccessor.getCommand(frame.getHeaders()) == StompCommand.MESSAGE)
			.toList();
		this.received.clear();
		return messages;
	}

	List<String> takeTexts() {
		return takeMessages().stream().map((frame) -> new String(frame.getPayload(), StandardCharsets.UTF_8)).toList();
	}

	void close() {
		if (this.isOpen) {
			this.isOpen = false;
			assertThatNoException()
				.isThrownBy(() -> this.handler.afterConnectionClosed(this.session, CloseStatus.NORMAL));
			this.network.settle();
		}
	}

}

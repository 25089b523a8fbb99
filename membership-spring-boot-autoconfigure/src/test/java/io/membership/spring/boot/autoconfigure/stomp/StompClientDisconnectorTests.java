package io.membership.spring.boot.autoconfigure.stomp;

import org.junit.jupiter.api.Test;
import org.mockito.ArgumentCaptor;

import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.StaticApplicationContext;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.config.annotation.WebSocketTransportRegistration;
import org.springframework.web.socket.handler.TextWebSocketHandler;
import org.springframework.web.socket.handler.WebSocketHandlerDecoratorFactory;

import static org.mockito.ArgumentMatchers.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

class StompClientDisconnectorTests {

	private final ApplicationContext context = new StaticApplicationContext();

	private final StompClientDisconnector disconnector = new StompClientDisconnector(this.context);

	@Test
	void clientThatConnectsDuringTheShutdownIsDisconnected() throws Exception {
		WebSocketSession session = mock();
		this.disconnector.onApplicationEvent(new ContextClosedEvent(this.context));
		connect(session);
		verify(session).close(argThat(CloseStatus.GOING_AWAY::equalsCode));
	}

	private void connect(WebSocketSession session) throws Exception {
		WebSocketTransportRegistration transport = mock();
		this.disconnector.createConfigurer().configureWebSocketTransport(transport);
		ArgumentCaptor<WebSocketHandlerDecoratorFactory> factory = ArgumentCaptor.captor();
		verify(transport).addDecoratorFactory(factory.capture());
		factory.getValue().decorate(new TextWebSocketHandler()).afterConnectionEstablished(session);
	}

}

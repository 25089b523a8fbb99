package io.membership.spring.boot.autoconfigure.discovery.internal.ejection;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.testsupport.ServerPorts;
import io.netty.channel.ChannelOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.http.client.reactive.ReactorClientHttpConnector;
import org.springframework.web.reactive.function.client.WebClient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests for {@link ConnectFailureClassifier}, with exceptions from real HTTP clients.
 */
@Timeout(60)
class ConnectFailureClassifierTests {

	private static final Duration TIMEOUT = Duration.ofMillis(300);

	@ParameterizedTest
	@EnumSource
	void refusedConnectionIsAConnectFailure(Client client) throws IOException {
		int port;
		try (ServerSocket server = listen(1)) {
			port = server.getLocalPort();
		}
		assertThat(client.call(port)).matches(ConnectFailureClassifier::isConnectFailure);
	}

	@ParameterizedTest
	@EnumSource
	@Tag("slow")
	void connectTimeoutIsAConnectFailure(Client client) throws IOException {
		List<Socket> waiting = new ArrayList<>();
		try (ServerSocket server = listen(1)) {
			fillBacklog(server, waiting);
			assertThat(client.call(server.getLocalPort())).matches(ConnectFailureClassifier::isConnectFailure);
		}
		finally {
			for (Socket socket : waiting) {
				socket.close();
			}
		}
	}

	@ParameterizedTest
	@EnumSource
	@Tag("slow")
	void readTimeoutIsNotAConnectFailure(Client client) throws IOException {
		try (ServerSocket server = listen(10)) {
			assertThat(client.call(server.getLocalPort())).isNotNull()
				.matches((error) -> !ConnectFailureClassifier.isConnectFailure(error));
		}
	}

	@Test
	void connectTimeoutOfASocketIsAConnectFailure() throws IOException {
		try (ServerSocket server = listen(1)) {
			assertThat(catchThrowable(() -> connectUntilBacklogIsFull(server)))
				.matches(ConnectFailureClassifier::isConnectFailure);
		}
	}

	@Test
	void unknownOrUnroutableHostIsAConnectFailure() {
		assertThat(ConnectFailureClassifier.isConnectFailure(new UnknownHostException("nowhere"))).isTrue();
		assertThat(ConnectFailureClassifier.isConnectFailure(new IOException(new NoRouteToHostException()))).isTrue();
	}

	/**
	 * The JDK has no dedicated exception type for an unreachable network, but reports it
	 * from the same methods as a refused connection.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 0, 30_000 })
	void unreachableNetworkIsAConnectFailureInAnyLanguage(int timeoutMillis) throws IOException {
		SocketException unreachable = new SocketException("Das Netzwerk ist nicht erreichbar");
		unreachable.setStackTrace(refusal(timeoutMillis).getStackTrace());
		assertThat(ConnectFailureClassifier.isConnectFailure(unreachable)).isTrue();
		Throwable wrappedByNetty = new SocketException().initCause(unreachable);
		assertThat(ConnectFailureClassifier.isConnectFailure(new IOException(wrappedByNetty))).isTrue();
	}

	@Test
	void lackOfLocalPortsIsNotAConnectFailure() throws IOException {
		BindException noPort = new BindException();
		noPort.setStackTrace(refusal(0).getStackTrace());
		assertThat(ConnectFailureClassifier.isConnectFailure(noPort)).isFalse();
	}

	@Test
	void errorOfAnEstablishedConnectionIsNotAConnectFailure() {
		assertThat(ConnectFailureClassifier.isConnectFailure(new SocketException("Network is unreachable"))).isFalse();
		assertThat(ConnectFailureClassifier.isConnectFailure(new SocketException("Connection reset"))).isFalse();
		assertThat(ConnectFailureClassifier.isConnectFailure(new SocketException())).isFalse();
	}

	@Test
	void deeplyNestedCauseIsNotAConnectFailure() {
		Throwable noToken = new IllegalStateException(new IOException(new ConnectException()));
		assertThat(ConnectFailureClassifier.isConnectFailure(noToken)).isFalse();
		assertThat(ConnectFailureClassifier.isConnectFailure(null)).isFalse();
	}

	private static Throwable refusal(int timeoutMillis) throws IOException {
		InetSocketAddress closed = new InetSocketAddress(InetAddress.getLoopbackAddress(), ServerPorts.free());
		try (Socket socket = new Socket()) {
			return catchThrowable(() -> socket.connect(closed, timeoutMillis));
		}
	}

	private static void connectUntilBacklogIsFull(ServerSocket server) throws IOException {
		for (int i = 0; i < 1000; i++) {
			try (Socket socket = new Socket(Proxy.NO_PROXY)) {
				socket.connect(server.getLocalSocketAddress(), 20);
			}
		}
	}

	private static ServerSocket listen(int backlog) throws IOException {
		return new ServerSocket(0, backlog, InetAddress.getLoopbackAddress());
	}

	/**
	 * Fills the server's accept backlog, so that further connection attempts time out.
	 */
	private static void fillBacklog(ServerSocket server, List<Socket> waiting) {
		boolean full = false;
		while (!full) {
			Socket socket = new Socket();
			waiting.add(socket);
			full = catchThrowable(
					() -> socket.connect(server.getLocalSocketAddress(), (int) TIMEOUT.toMillis())) != null;
		}
	}

	enum Client {

		JDK {

			@Override
			void get(URI uri) throws Exception {
				HttpClient.newBuilder()
					.connectTimeout(TIMEOUT)
					.build()
					.send(HttpRequest.newBuilder(uri).timeout(TIMEOUT.multipliedBy(3)).build(),
							BodyHandlers.discarding());
			}

		},

		URL_CONNECTION {

			@Override
			void get(URI uri) throws Exception {
				HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
				connection.setConnectTimeout((int) TIMEOUT.toMillis());
				connection.setReadTimeout((int) TIMEOUT.toMillis());
				connection.getResponseCode();
			}

		},

		WEB_CLIENT {

			@Override
			void get(URI uri) {
				WebClient.builder()
					.clientConnector(new ReactorClientHttpConnector(reactor.netty.http.client.HttpClient.create()
						.option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) TIMEOUT.toMillis())
						.responseTimeout(TIMEOUT)))
					.build()
					.get()
					.uri(uri)
					.retrieve()
					.toBodilessEntity()
					.block();
			}

		};

		abstract void get(URI uri) throws Exception;

		Throwable call(int port) {
			return catchThrowable(() -> get(URI.create("http://127.0.0.1:" + port)));
		}

	}

}

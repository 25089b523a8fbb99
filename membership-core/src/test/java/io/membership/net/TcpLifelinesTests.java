package io.membership.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

/**
 * Tests for {@link TcpLifelines}, with real connections on the loopback interface.
 */
@Timeout(60)
class TcpLifelinesTests {

	private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

	private static final InetSocketAddress OWN = new InetSocketAddress(LOOPBACK, 0);

	private static final Duration LONG = Duration.ofMinutes(1);

	private static final byte[] FIRST_HALF = { 1, 2, 3, 4 };

	/** Column indexes in {@code /proc/net/tcp}. */
	private static final int LOCAL_END = 1;

	private static final int REMOTE_END = 2;

	private static final int TIMER = 5;

	private static final long WORD = 0x0102030405060708L;

	private final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();

	private final Log host = new Log();

	private final Log guest = new Log();

	private final EventLoopTenant loop = EventLoopTenant.alone("loop", () -> {
	}, this.errors::add);

	private volatile boolean allowed = true;

	private final TcpLifelines watched = new TcpLifelines(this.loop, (from) -> this.allowed, LONG);

	private final TcpLifelines watching = new TcpLifelines(this.loop, (from) -> true, LONG);

	private int port;

	@BeforeEach
	void start() {
		this.loop.start();
	}

	@AfterEach
	void close() {
		this.loop.close();
		this.watching.close();
		this.watched.close();
		assertThat(this.errors).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void eitherEndDetectsACrashOfTheOther(boolean hostEnds) throws Exception {
		invite();
		follow();
		onLoop((hostEnds ? this.watched : this.watching)::close);
		assertThat((hostEnds ? this.guest : this.host).next()).isEqualTo("broke");
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void gracefulCloseIsNotReportedAsBroken(boolean hostEnds) throws Exception {
		Cancellable hosts = invite();
		Cancellable guests = follow();
		onLoop((hostEnds ? hosts : guests)::cancel);
		assertThat((hostEnds ? this.guest : this.host).next()).isEqualTo("none");
		assertThat((hostEnds ? this.host : this.guest).heard).isEmpty();
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void onlyTheClientSendsKeepalivesUntilTheServerChecks() throws Exception {
		Cancellable hosts = invite();
		follow();
		awaitKeepAlive(REMOTE_END, 150, 240);
		awaitKeepAlive(LOCAL_END, 7000, 8200);

		onLoop(() -> this.watched.check(hosts));

		awaitKeepAlive(LOCAL_END, 0, 12);
		assertThat(this.host.heard).isEmpty();
		assertThat(this.guest.heard).isEmpty();
	}

	@Test
	void resetIsReportedAsBroken() throws Exception {
		invite();
		try (Socket other = call()) {
			other.getOutputStream().write(FIRST_HALF);
			assertThat(other.getInputStream().readNBytes(4)).containsExactly(5, 6, 7, 8);
			assertThat(this.host.next()).isEqualTo("open");
			other.setSoLinger(true, 0);
		}
		assertThat(this.host.next()).isEqualTo("broke");
	}

	@Test
	void listeningPortIsReleasedWhileTheLifelineStaysOpen() throws Exception {
		invite();
		follow();
		awaitFree(this.port);
		assertThat(this.host.heard).isEmpty();
		assertThat(this.guest.heard).isEmpty();
	}

	@Test
	void portClosesAfterTheTimeoutAndALateClientFails() throws Exception {
		invite(new TcpLifelines(this.loop, (from) -> true, Duration.ZERO), OWN);
		assertThat(this.host.next()).isEqualTo("none");
		awaitFree(this.port);
		connect();
		assertThat(this.guest.next()).isEqualTo("none");
	}

	@Test
	void invitationFailsIfNoPortCanBeOpened() throws Exception {
		invite(this.watched, new InetSocketAddress("192.0.2.1", 0));
		assertThat(this.host.next()).isEqualTo("none");
		assertThat(this.port).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "HTTP/1.1 503", "\1\2\3\4" })
	void proxyThatRepliesItselfFailsTheHandshake(String answer) throws Exception {
		try (ServerSocket proxy = new ServerSocket(0, 1, LOOPBACK)) {
			this.port = proxy.getLocalPort();
			connect();
			try (Socket accepted = proxy.accept()) {
				assertThat(accepted.getInputStream().readNBytes(4)).isEqualTo(FIRST_HALF);
				awaitFree(accepted.getPort());
				accepted.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
			}
		}
		assertThat(this.guest.next()).isEqualTo("none");
	}

	@Test
	void disallowedAddressIsDisconnected() throws IOException {
		invite();
		this.allowed = false;
		try (Socket stranger = call()) {
			assertThat(stranger.getInputStream().read()).isNegative();
		}
	}

	@Test
	void clientWithAWrongSecretIsDisconnected() throws Exception {
		invite();
		try (Socket stranger = call()) {
			stranger.getOutputStream().write(new byte[4]);
			assertThat(stranger.getInputStream().read()).isNegative();
		}
		follow();
	}

	@Test
	void unknownClientsDoNotBlockTheInvitedClientAndAreDisconnected() throws Exception {
		invite();
		List<Socket> strangers = new ArrayList<>();
		try {
			for (int i = 0; i <= TcpLifelines.MOST_CALLERS; i++) {
				strangers.add(call());
			}
			assertThat(strangers.get(0).getInputStream().read()).isNegative();
			follow();
			for (Socket stranger : strangers) {
				assertThat(stranger.getInputStream().read()).isNegative();
			}
		}
		finally {
			for (Socket stranger : strangers) {
				stranger.close();
			}
		}
	}

	@Test
	void nothingIsLeftOpen() throws Exception {
		invite();
		try (Socket other = call()) {
			other.getOutputStream().write(FIRST_HALF);
			assertThat(this.host.next()).isEqualTo("open");
			invite();
			onLoop(this.watched::close);
			assertThat(other.getInputStream().readAllBytes()).hasSize(4);
		}
		awaitFree(this.port);
	}

	private Cancellable invite() {
		return invite(this.watched, OWN);
	}

	private Cancellable invite(TcpLifelines lifelines, InetSocketAddress own) {
		return this.loop.call(() -> lifelines.invite(own, WORD, (free) -> this.port = free, this.host));
	}

	private Cancellable connect() {
		return this.loop
			.call(() -> this.watching.connect(OWN, new InetSocketAddress(LOOPBACK, this.port), WORD, this.guest));
	}

	private Cancellable follow() throws InterruptedException {
		Cancellable line = connect();
		assertThat(List.of(this.host.next(), this.guest.next())).containsOnly("open");
		return line;
	}

	private Socket call() throws IOException {
		Socket socket = new Socket(LOOPBACK, this.port);
		socket.setSoTimeout((int) LONG.toMillis());
		return socket;
	}

	/**
	 * Waits until the keepalive timer is in a range. In {@code /proc/net/tcp} it is timer
	 * 2, in hundredths of a second.
	 */
	private void awaitKeepAlive(int endWithPort, long leastSeconds, long mostSeconds) {
		String suffix = ":%04X".formatted(this.port);
		Awaitility.await()
			.pollDelay(Duration.ZERO)
			.untilAsserted(() -> assertThat(Stream.of("tcp", "tcp6")
				.map((table) -> Path.of("/proc/net", table))
				.filter(Files::exists)
				.flatMap((table) -> linesOf(table).stream())
				.map((line) -> line.strip().split(" +", -1))
				.filter((columns) -> columns[endWithPort].endsWith(suffix) && columns[TIMER].startsWith("02:"))
				.map((columns) -> Long.parseLong(columns[TIMER].substring(3), 16) / 100))
				.anyMatch((seconds) -> seconds >= leastSeconds && seconds <= mostSeconds));
	}

	private static void awaitFree(int port) {
		Awaitility.await()
			.pollDelay(Duration.ZERO)
			.ignoreExceptions()
			.untilAsserted(() -> new ServerSocket(port, 1, LOOPBACK).close());
	}

	private void onLoop(Runnable task) {
		this.loop.call(() -> {
			task.run();
			return true;
		});
	}

	private static final class Log implements LifelineListener {

		private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();

		@Override
		public void opened() {
			this.heard.add("open");
		}

		@Override
		public void over(boolean wasOpen) {
			this.heard.add(wasOpen ? "broke" : "none");
		}

		String next() throws InterruptedException {
			return this.heard.take();
		}

	}

}

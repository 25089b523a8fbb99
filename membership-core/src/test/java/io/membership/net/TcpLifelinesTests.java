package io.membership.net;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.sun.management.UnixOperatingSystemMXBean;
import io.membership.swim.Cancellable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Connections between real ports of the loopback interface.
 */
@Timeout(60)
class TcpLifelinesTests {

	private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

	private static final InetSocketAddress ANY = new InetSocketAddress(0);

	private final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();

	private final BlockingQueue<String> log = new LinkedBlockingQueue<>();

	private final EventLoopTenant loop = EventLoopTenant.alone("loop", () -> {
	}, this.errors::add);

	private volatile boolean allowed = true;

	private final TcpLifelines watched = new TcpLifelines(this.loop, (from) -> this.allowed, Duration.ZERO);

	private final TcpLifelines watching = new TcpLifelines(this.loop, (from) -> true);

	private InetSocketAddress port = ANY;

	@BeforeEach
	void start() throws IOException {
		try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
			this.port = (InetSocketAddress) free.getLocalSocketAddress();
		}
		this.loop.start();
	}

	@AfterEach
	void close() {
		this.loop.close();
		this.watching.close();
		this.watched.close();
		assertThat(this.errors).isEmpty();
	}

	@Test
	void oneThatIsIdleStaysOpen() {
		listen();
		open();
		awaitAccepted(1);
		assertThat(this.log).isEmpty();
	}

	@Test
	void oneThatTheOtherEndClosesIsLostAtOnce() throws InterruptedException {
		listen();
		open();
		awaitAccepted(1);
		onLoop(() -> {
			this.watched.stopListening();
			return true;
		});
		assertThat(this.log.poll(10, TimeUnit.SECONDS)).isEqualTo("lost");
	}

	@Test
	void oneThatThisEndClosesIsNotLost() {
		listen();
		Cancellable line = open();
		awaitAccepted(1);
		onLoop(() -> {
			line.cancel();
			return true;
		});
		awaitAccepted(0);
		assertThat(this.log).isEmpty();
	}

	@Test
	void whereNobodyListensThereIsNone() throws InterruptedException {
		open();
		assertThat(this.log.poll(10, TimeUnit.SECONDS)).isEqualTo("none");
	}

	@Test
	void theSamePortIsBoundOnce() {
		assertThat(listen()).isTrue();
		open();
		awaitAccepted(1);
		assertThat(listen()).isTrue();
		awaitAccepted(1);
	}

	@Test
	void aPortThatIsTakenIsNoTrouble() throws IOException {
		try (ServerSocket other = new ServerSocket(this.port.getPort(), 1, LOOPBACK)) {
			assertThat(other.isBound()).isTrue();
			assertThat(listen()).isFalse();
		}
		assertThat(listen()).isTrue();
	}

	@Test
	void whoIsNotAllowedIsDisconnected() throws IOException {
		listen();
		this.allowed = false;
		try (Socket stranger = connect()) {
			assertThat(stranger.getInputStream().read()).isNegative();
		}
	}

	@Test
	void whoSaysAnythingIsDisconnected() throws IOException {
		listen();
		try (Socket stranger = connect()) {
			awaitAccepted(1);
			stranger.getOutputStream().write('G');
			Awaitility.await().until(() -> isClosed(stranger));
			awaitAccepted(0);
		}
	}

	@Test
	void oneAddressDoesNotFillTheRoomOfOthers() throws IOException {
		listen();
		List<Socket> strangers = new ArrayList<>();
		try {
			for (int i = 0; i < TcpLifelines.MOST_PER_ADDRESS; i++) {
				strangers.add(connect());
			}
			awaitAccepted(TcpLifelines.MOST_PER_ADDRESS);
			Socket last = connect();
			strangers.add(last);
			assertThat(last.getInputStream().read()).isNegative();
			assertThat(TcpLifelines.MOST_PER_ADDRESS).isLessThan(TcpLifelines.MOST_ACCEPTED);
			strangers.get(0).close();
			awaitAccepted(TcpLifelines.MOST_PER_ADDRESS - 1);
			strangers.add(connect());
			awaitAccepted(TcpLifelines.MOST_PER_ADDRESS);
		}
		finally {
			for (Socket stranger : strangers) {
				stranger.close();
			}
		}
	}

	@Test
	@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several addresses of loopback")
	void aPortThatStaysFullIsWarnedOfOnce() throws IOException {
		Logger logger = (Logger) LoggerFactory.getLogger(TcpLifelines.class);
		ListAppender<ILoggingEvent> lines = new ListAppender<>();
		lines.start();
		logger.addAppender(lines);
		listen();
		List<Socket> strangers = new ArrayList<>();
		try {
			for (int i = 0; i < TcpLifelines.MOST_ACCEPTED; i++) {
				InetAddress from = InetAddress.getByAddress(new byte[] { 127, 0, 0, (byte) (1 + i % 4) });
				strangers.add(new Socket(LOOPBACK, this.port.getPort(), from, 0));
			}
			awaitAccepted(TcpLifelines.MOST_ACCEPTED);
			strangers.get(0).close();
			awaitAccepted(TcpLifelines.MOST_ACCEPTED - 1);
			strangers.add(connect());
			awaitAccepted(TcpLifelines.MOST_ACCEPTED);
			assertThat(onLoop(() -> List.copyOf(lines.list))).extracting(ILoggingEvent::getFormattedMessage)
				.filteredOn((line) -> line.contains("127.0.0.4"))
				.singleElement()
				.asString()
				.contains(this.port.toString(), "membership.allowed-networks");
		}
		finally {
			logger.detachAppender(lines);
			for (Socket stranger : strangers) {
				stranger.close();
			}
		}
	}

	@Test
	void nothingIsLeftOpen() throws IOException {
		assumeThat(ManagementFactory.getOperatingSystemMXBean()).isInstanceOf(UnixOperatingSystemMXBean.class);
		listen();
		open();
		awaitAccepted(1);
		long before = descriptors();
		for (int i = 0; i < 10; i++) {
			Cancellable line = open();
			awaitAccepted(2);
			onLoop(() -> {
				line.cancel();
				return true;
			});
			awaitAccepted(1);
		}
		assertThat(descriptors()).isLessThan(before + 5);
		this.loop.close();
		this.watching.close();
		this.watched.close();
		assertThat(descriptors()).isLessThan(before);
		try (ServerSocket next = new ServerSocket(this.port.getPort(), 1, LOOPBACK)) {
			assertThat(next.isBound()).isTrue();
		}
	}

	private static long descriptors() {
		return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getOpenFileDescriptorCount();
	}

	private boolean listen() {
		return onLoop(() -> this.watched.listen(this.port));
	}

	private Cancellable open() {
		return onLoop(() -> this.watching.open(ANY, this.port, (wasOpen) -> this.log.add(wasOpen ? "lost" : "none")));
	}

	private Socket connect() throws IOException {
		Socket socket = new Socket(LOOPBACK, this.port.getPort());
		socket.setSoTimeout((int) Duration.ofSeconds(10).toMillis());
		return socket;
	}

	/** What was sent and not read makes a reset of the end. */
	private static boolean isClosed(Socket socket) {
		try {
			return socket.getInputStream().read() < 0;
		}
		catch (IOException ex) {
			return true;
		}
	}

	private void awaitAccepted(int count) {
		Awaitility.await()
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(2))
			.until(() -> onLoop(this.watched::accepted) == count);
	}

	private <T> T onLoop(Supplier<T> task) {
		return this.loop.call(task);
	}

}

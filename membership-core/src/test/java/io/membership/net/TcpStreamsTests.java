package io.membership.net;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link TcpStreams}, byte by byte.
 */
class TcpStreamsTests {

	private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

	private static final HexFormat HEX = HexFormat.of();

	private static final String GREETING = "ce4d4201";

	/** The first frame, with the sender's address 192.0.2.1:3301. */
	private static final String ORIGIN = "0006c00002010ce5";

	private final BlockingQueue<String> news = new LinkedBlockingQueue<>();

	private final EventLoopTenant loop = EventLoopTenant.alone("streams", () -> {
	}, (error) -> this.news.add(error.toString()));

	private volatile boolean isAllowed = true;

	private final TcpStreams streams = new TcpStreams(this.loop, (from) -> this.isAllowed);

	private final List<Socket> sockets = new ArrayList<>();

	private InetSocketAddress address;

	private StreamPort.Connection connection;

	@BeforeEach
	void listen() throws IOException {
		try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
			this.address = (InetSocketAddress) free.getLocalSocketAddress();
		}
		this.loop.start();
		onLoop(() -> this.streams.listen(this.address, (datagram, from, origin) -> datagram.length > 0
				&& this.news.add(HEX.formatHex(datagram) + " " + from + " " + origin)));
	}

	@AfterEach
	void close() throws IOException {
		this.loop.close();
		this.streams.close();
		for (Socket socket : this.sockets) {
			socket.close();
		}
	}

	@Test
	void framesMayArriveInFragments() throws Exception {
		Socket member = visit(GREETING + ORIGIN + "0001aa" + "0003bb");
		assertThat(next()).isEqualTo("aa /127.0.0.1:3301 /192.0.2.1:3301");

		say(member, "ccdd");

		assertThat(next()).startsWith("bbccdd ");
	}

	@ParameterizedTest
	@ValueSource(strings = { "47455420", "ce4d4202", GREETING + "0000", GREETING + "0003010203" })
	void peerWithAnotherProtocolIsDisconnected(String words) throws Exception {
		assertThat(visit(words).getInputStream().read()).isEqualTo(-1);
		assertThat(this.news).isEmpty();
	}

	@Test
	void disallowedNetworkGetsNoHandshake() throws Exception {
		this.isAllowed = false;

		assertThat(keep(new Socket(LOOPBACK, this.address.getPort())).getInputStream().read()).isEqualTo(-1);
	}

	@ParameterizedTest
	@CsvSource({ "256,''", "17," + GREETING + "ffff" })
	void unverifiedConnectionsAreClosedFirstWhenALimitIsReached(int count, String words) throws Exception {
		Socket member = visit(GREETING + ORIGIN + "0001aa");
		next();
		Socket first = visit(words);
		for (int i = 1; i < count; i++) {
			visit(words);
		}

		assertThat(first.getInputStream().read()).isEqualTo(-1);
		say(member, "0001bb");
		assertThat(next()).startsWith("bb ");
	}

	@Test
	void newConnectionsDoNotEvictEachOtherWhenMembersUseAllSlots() throws Exception {
		for (int i = 0; i < 256; i++) {
			visit(GREETING + ORIGIN + "0001aa");
			next();
		}
		Socket first = visit("");
		visit(GREETING + ORIGIN + "0001bb");
		next();

		say(first, GREETING + ORIGIN + "0001cc");

		assertThat(next()).startsWith("cc ");
	}

	@Test
	void memoryLimitClosesOnlyConnectionsThatBufferBytes() throws Exception {
		Socket newcomer = visit("");
		Socket first = visit(GREETING + "ffff");
		for (int i = 1; i < 17; i++) {
			visit(GREETING + "ffff");
		}
		assertThat(first.getInputStream().read()).isEqualTo(-1);

		say(newcomer, GREETING + ORIGIN + "0001aa");

		assertThat(next()).startsWith("aa ");
	}

	@Test
	void consecutiveInvalidFramesCloseAConnection() throws Exception {
		Socket socket = visit(GREETING + ORIGIN + ("0000".repeat(63) + "0001aa").repeat(2));
		assertThat(List.of(next(), next())).allMatch((one) -> one.startsWith("aa "));

		say(socket, "0000".repeat(64));

		assertThat(socket.getInputStream().read()).isEqualTo(-1);
	}

	@Test
	void ephemeralUdpPortIsAlsoFreeForTcp() throws IOException {
		for (int i = 0; i < 200; i++) {
			keep(new Socket()).bind(new InetSocketAddress(LOOPBACK, 0));
		}
		List<Integer> taken = this.sockets.stream().map(Socket::getLocalPort).toList();

		for (int i = 0; i < 1000; i++) {
			try (UdpSocket socket = UdpSocket.bindFirstFree(LOOPBACK, 0, 1)) {
				assertThat(socket.localAddress().getPort()).isNotIn(taken);
			}
		}
	}

	/**
	 * A sidecar without its application sends nothing, and Tarantool sends its banner.
	 */
	@ParameterizedTest
	@ValueSource(strings = { "", "54617261" })
	void otherServerReceivesOnlyTheMagicNumber(String words) throws Exception {
		Socket server = dialed();

		say(server, words);
		server.shutdownOutput();

		assertThat(next()).isEqualTo("over");
		assertThat(server.getInputStream().readAllBytes()).isEmpty();
	}

	@Test
	void peerThatDoesNotReadCannotBlockTheSender() throws Exception {
		Socket server = dialed();
		say(server, GREETING);
		assertThat(next()).isEqualTo("open");

		assertThatExceptionOfType(UncheckedIOException.class).isThrownBy(() -> onLoop(() -> {
			for (int i = 0; i < 10_000; i++) {
				this.connection.send(new byte[1000]);
			}
		}));

		assertThat(HEX.formatHex(server.getInputStream().readNBytes(10)))
			.isEqualTo("00067f000001%04x03e8".formatted(this.address.getPort()));
	}

	/**
	 * Connects to a raw server socket, and returns the server's end after reading the
	 * client's magic number.
	 */
	private Socket dialed() throws IOException {
		try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
			onLoop(() -> this.connection = this.streams.connect(this.address,
					(InetSocketAddress) server.getLocalSocketAddress(), () -> this.news.add("open"),
					() -> this.news.add("over")));
			return greeted(server.accept());
		}
	}

	private Socket visit(String words) throws IOException {
		Socket socket = greeted(new Socket(LOOPBACK, this.address.getPort()));
		say(socket, words);
		return socket;
	}

	private Socket greeted(Socket socket) throws IOException {
		assertThat(HEX.toHexDigits(new DataInputStream(keep(socket).getInputStream()).readInt())).isEqualTo(GREETING);
		return socket;
	}

	private Socket keep(Socket socket) throws IOException {
		this.sockets.add(socket);
		socket.setSoTimeout(30_000);
		return socket;
	}

	private static void say(Socket socket, String words) throws IOException {
		socket.getOutputStream().write(HEX.parseHex(words));
	}

	private String next() throws InterruptedException {
		return this.news.poll(30, TimeUnit.SECONDS);
	}

	private void onLoop(Work work) {
		this.loop.call(() -> {
			try {
				work.run();
				return true;
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		});
	}

	private interface Work {

		void run() throws IOException;

	}

}

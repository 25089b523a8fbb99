package io.membership.spring.boot.autoconfigure.messages;

import java.io.BufferedReader;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Reads server-sent events by the rules of the HTML standard, and only when asked to. */
final class EventStreamClient implements AutoCloseable {

	private final Socket socket = new Socket();

	private final BufferedReader reader;

	private final List<String> headers;

	/** Connects, and waits for the comment that shows that the server has subscribed. */
	EventStreamClient(ApplicationContext server, String path) throws IOException {
		this.socket.setReceiveBufferSize(64 << 10);
		this.socket.setSoTimeout(1000);
		this.socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(),
				server.getEnvironment().getRequiredProperty("local.server.port", Integer.class)));
		// HTTP/1.0 avoids chunked encoding
		this.socket.getOutputStream()
			.write(("GET " + path + " HTTP/1.0\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n")
				.getBytes(StandardCharsets.UTF_8));
		this.reader = new BufferedReader(
				new InputStreamReader(new Input(this.socket.getInputStream()), StandardCharsets.UTF_8));
		assertThat(this.reader.readLine()).contains(" 200");
		this.headers = this.reader.lines().takeWhile((line) -> !line.startsWith(":")).toList();
		assertThat(this.headers).anyMatch((header) -> header.contains("text/event-stream"));
	}

	List<String> headers() {
		return this.headers;
	}

	/**
	 * Returns the next event's data, after its name if it has one, or null at the end.
	 */
	@Nullable String next() throws IOException {
		String name = "";
		List<String> data = new ArrayList<>();
		for (String line = this.reader.readLine(); line != null; line = this.reader.readLine()) {
			if (line.isEmpty() && !data.isEmpty()) {
				return name + String.join("\n", data);
			}
			if (line.startsWith("data:")) {
				data.add(line.substring(line.startsWith("data: ") ? 6 : 5));
			}
			else if (line.startsWith("event:")) {
				name = line.substring(6).strip() + "=";
			}
		}
		return null;
	}

	/**
	 * Returns Linux's rows for both ends of the connection, with their headings. If the
	 * server's row has bytes in {@code tx_queue}, the kernel delays them, and the server
	 * has not stopped writing.
	 */
	private String socketStates() throws IOException {
		String port = ":%04X ".formatted(this.socket.getLocalPort());
		List<String> rows = new ArrayList<>();
		for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
			if (Files.isReadable(table)) {
				rows.addAll(Files.readAllLines(table));
			}
		}
		rows.removeIf((row) -> !row.contains(port) && !row.contains("tx_queue"));
		return String.join("\n", rows);
	}

	@Override
	public void close() throws IOException {
		this.socket.close();
	}

	private static String threads() {
		return Thread.getAllStackTraces()
			.entrySet()
			.stream()
			.filter((thread) -> thread.getKey().getName().matches("membership-.*(streams|handler).*|(reactor|http)-.*"))
			.map((thread) -> thread.getKey().getName() + " " + Stream.of(thread.getValue()).limit(12).toList())
			.collect(Collectors.joining("\n"));
	}

	/**
	 * Waits for data in steps of a second. A pause of this process also stops the server,
	 * and must use up only one step.
	 */
	private final class Input extends FilterInputStream {

		Input(InputStream socket) {
			super(socket);
		}

		@Override
		public int read(byte[] bytes, int offset, int length) throws IOException {
			for (long left = MessageApplications.TIMEOUT.toSeconds();; left--) {
				try {
					return super.read(bytes, offset, length);
				}
				catch (SocketTimeoutException ex) {
					if (left == 1) {
						throw new IOException("The stream has stalled. The kernel's state of its sockets is:\n"
								+ socketStates() + "\nThe server's threads are:\n" + threads(), ex);
					}
				}
			}
		}

	}

}

package io.membership.testsupport;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses ports for external servers, which cannot listen on port 0. */
public final class ServerPorts {

	/** The lowest ephemeral port of Linux. Those of macOS and Windows are higher. */
	private static final int FIRST_EPHEMERAL_PORT = 32_768;

	private ServerPorts() {
	}

	/**
	 * Returns a free port that is not ephemeral. Any connection of a parallel test could
	 * take an ephemeral port while the server starts or is down.
	 */
	public static int free() throws IOException {
		for (int attempt = 1;; attempt++) {
			int port = ThreadLocalRandom.current().nextInt(20_000, FIRST_EPHEMERAL_PORT);
			try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
				return socket.getLocalPort();
			}
			catch (BindException ex) {
				if (attempt == 100) {
					throw ex;
				}
			}
		}
	}

}

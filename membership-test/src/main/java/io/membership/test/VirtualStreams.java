package io.membership.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.membership.net.StreamPort;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the TCP connections that carry a node's packets on a {@link VirtualNetwork}.
 * They work when only UDP is blocked, and every other fault affects them as it affects
 * UDP. A lost segment stalls its connection permanently, which models the worst case of
 * TCP.
 */
final class VirtualStreams implements StreamPort {

	private final VirtualNetwork network;

	private final Consumer<Runnable> thread;

	private final Predicate<InetAddress> isAllowed;

	private final Set<Pipe> pipes = new LinkedHashSet<>();

	private @Nullable Reader reader;

	/**
	 * Creates a port without connections.
	 * @param thread runs tasks on the node's protocol thread, and defers them while the
	 * node is paused
	 */
	VirtualStreams(VirtualNetwork network, Consumer<Runnable> thread, Predicate<InetAddress> isAllowed) {
		this.network = network;
		this.thread = thread;
		this.isAllowed = isAllowed;
	}

	@Override
	public void listen(InetSocketAddress address, Reader listening) {
		this.reader = listening;
		VirtualPort port = this.network.port(address);
		if (port != null) {
			port.streams(this);
		}
	}

	@Override
	public Connection connect(InetSocketAddress from, InetSocketAddress to, Runnable whenOpen, Runnable whenOver) {
		Pipe pipe = new Pipe(from, to, whenOver);
		this.pipes.add(pipe);
		this.network.dialers().add(this);
		if (!this.network.refusesConnection(from, to, () -> pipe.runAtDialer(pipe::end))) {
			this.network.stream(from, to, 0, () -> pipe.knock(whenOpen));
		}
		return pipe;
	}

	/** Resets the connections that this port opened on some paths. */
	void reset(Middleboxes.Paths paths) {
		this.pipes.stream()
			.filter((pipe) -> pipe.dialer() == this && this.network.isBetween(pipe.from, pipe.to, paths))
			.forEach(Pipe::reset);
	}

	@Override
	public void close() {
		this.network.locked(() -> {
			this.reader = null;
			this.pipes.forEach((pipe) -> pipe.tell(pipe::end));
			this.pipes.clear();
			this.network.dialers().remove(this);
			return true;
		});
	}

	private final class Pipe implements Connection {

		private final InetSocketAddress from;

		private final InetSocketAddress to;

		private final Runnable whenOver;

		private @Nullable VirtualStreams peer;

		private boolean isStalled;

		Pipe(InetSocketAddress from, InetSocketAddress to, Runnable whenOver) {
			this.from = from;
			this.to = to;
			this.whenOver = whenOver;
		}

		void knock(Runnable whenOpen) {
			VirtualStreams found = listener();
			if (found == null || found.reader == null || !found.isAllowed.test(this.from.getAddress())) {
				tell(this::end);
			}
			else if (VirtualStreams.this.pipes.contains(this)) {
				this.peer = found;
				found.pipes.add(this);
				finishHandshake(() -> found.thread.accept(() -> tell(whenOpen)));
			}
		}

		/**
		 * Sends the SYN-ACK and the last ACK. The listener accepts the connection and
		 * sends its header only then, so opening a connection takes two round trips.
		 */
		private void finishHandshake(Runnable accept) {
			VirtualNetwork network = VirtualStreams.this.network;
			network.stream(this.to, this.from, 0, () -> network.stream(this.from, this.to, 0, accept));
		}

		private @Nullable VirtualStreams listener() {
			VirtualPort port = VirtualStreams.this.network.port(this.to);
			return (port != null && !port.isClosed()) ? port.streams() : null;
		}

		/**
		 * Sends a segment to the connecting side and runs the callback there when it
		 * arrives.
		 */
		void tell(Runnable news) {
			VirtualStreams.this.network.stream(this.to, this.from, 0, () -> runAtDialer(news));
		}

		void runAtDialer(Runnable task) {
			VirtualStreams.this.thread.accept(() -> {
				if (VirtualStreams.this.pipes.contains(this)) {
					task.run();
				}
			});
		}

		VirtualStreams dialer() {
			return VirtualStreams.this;
		}

		void reset() {
			this.isStalled = true;
			VirtualStreams.this.network.after(0, () -> runAtDialer(this::end));
		}

		void end() {
			abort();
			this.whenOver.run();
		}

		@Override
		public void send(byte[] datagram) {
			VirtualStreams other = Objects.requireNonNull(this.peer);
			this.isStalled = this.isStalled
					|| !VirtualStreams.this.network.stream(this.from, this.to, datagram.length, () -> {
						Reader listening = other.reader;
						if (listening != null && listener() == other) {
							other.thread.accept(() -> listening.read(datagram, this.from, this.from));
						}
						else {
							tell(this::end);
						}
					});
			if (this.isStalled) {
				VirtualStreams.this.network.stalled(this.from, this.to);
			}
		}

		@Override
		public void abort() {
			VirtualStreams.this.pipes.remove(this);
			if (this.peer != null) {
				this.peer.pipes.remove(this);
			}
		}

	}

}

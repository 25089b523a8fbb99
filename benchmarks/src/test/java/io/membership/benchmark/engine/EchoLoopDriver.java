package io.membership.benchmark.engine;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.membership.process.ParentProcessIo;

/**
 * Starts nodes that only send and echo UDP packets, as the baseline for idle CPU time.
 * Each node sends one packet per second to the seed node, which echoes it. The nodes of a
 * process share one selector thread per processor, like those of
 * {@link MembershipBenchmarkDriver}.
 */
final class EchoLoopDriver implements BenchmarkNodeLauncher {

	/**
	 * The UDP payload size. With IP and UDP headers, a request and its echo take 132
	 * bytes, about as much as an idle member's PING and ACK.
	 */
	private static final int PACKET_BYTES = 38;

	private static final byte REQUEST = 1;

	private static final byte ECHO = 2;

	private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final List<Loop> loops = new ArrayList<>();

	private int startedNodes;

	@Override
	public BenchmarkNode start(int port, List<Integer> seeds, NodeEventWriter eventWriter) throws IOException {
		if (this.loops.size() < Runtime.getRuntime().availableProcessors()) {
			Loop loop = new Loop();
			this.loops.add(loop);
			Thread thread = new Thread(loop::run, "echo-loop-" + this.loops.size());
			thread.setDaemon(true);
			thread.start();
		}
		DatagramChannel channel = DatagramChannel.open().bind(new InetSocketAddress(HOST, port));
		SocketAddress target = new InetSocketAddress(SEED_HOST, seeds.isEmpty() ? port : seeds.get(0));
		this.loops.get(this.startedNodes % this.loops.size()).add(channel, target);
		this.startedNodes++;
		return () -> {
			throw new UnsupportedOperationException("The echo loop has no cluster to leave");
		};
	}

	/** One thread's selector and the nodes that it serves. */
	private static final class Loop {

		private final Selector selector = Selector.open();

		private final ByteBuffer packet = ByteBuffer.allocateDirect(PACKET_BYTES);

		private final Queue<Request> schedule = new PriorityBlockingQueue<>(1, Comparator.comparingLong(Request::due));

		Loop() throws IOException {
		}

		void add(DatagramChannel channel, SocketAddress target) throws IOException {
			channel.configureBlocking(false).register(this.selector, SelectionKey.OP_READ);
			long due = System.nanoTime() + ThreadLocalRandom.current().nextLong(PERIOD_NANOS);
			this.schedule.add(new Request(channel, target, due));
			this.selector.wakeup();
		}

		void run() {
			try {
				while (true) {
					this.selector.select(sendDueRequests());
					for (SelectionKey key : this.selector.selectedKeys()) {
						receive((DatagramChannel) key.channel());
					}
					this.selector.selectedKeys().clear();
				}
			}
			catch (IOException ex) {
				// Exit, because a process with a dead loop would yield a false baseline
				ParentProcessIo.write("failed " + ex);
				Runtime.getRuntime().halt(1);
			}
		}

		/** Returns the milliseconds until the next request, or 0 if there is no node. */
		private long sendDueRequests() throws IOException {
			for (Request next = this.schedule.peek(); next != null; next = this.schedule.peek()) {
				long remaining = next.due() - System.nanoTime();
				if (remaining > 0) {
					return TimeUnit.NANOSECONDS.toMillis(remaining) + 1;
				}
				Request request = this.schedule.remove();
				send(request.channel(), REQUEST, request.target());
				this.schedule.add(new Request(request.channel(), request.target(), request.due() + PERIOD_NANOS));
			}
			return 0;
		}

		private void receive(DatagramChannel channel) throws IOException {
			SocketAddress sender = channel.receive(this.packet.clear());
			if (sender != null && this.packet.get(0) == REQUEST) {
				send(channel, ECHO, sender);
			}
		}

		private void send(DatagramChannel channel, byte type, SocketAddress target) throws IOException {
			channel.send(this.packet.clear().put(0, type), target);
		}

	}

	private record Request(DatagramChannel channel, SocketAddress target, long due) {

	}

}

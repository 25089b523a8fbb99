package io.membership.net;

import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.membership.MemberUri;

/**
 * What a machine's addresses were at some moment. To list thousands takes a good part of
 * a second, so the protocol's thread only reads the result. Not for programs.
 *
 * @param addresses all of them, in the order of the platform
 * @param own the same without their interfaces
 * @param broadcasts where to broadcast to
 * @param named where the name of the node led
 */
public record Survey(List<LocalAddress> addresses, Set<InetAddress> own, List<InetAddress> broadcasts,
		List<InetAddress> named) {

	static final Survey NONE = new Survey(List.of(), Set.of(), List.of(), List.of());

	/**
	 * Looks at a machine, which blocks.
	 * @param platform the machine
	 * @param host the host that the node advertises
	 * @return what there is now
	 */
	public static Survey of(Platform platform, String host) {
		return NONE.again(platform, host);
	}

	/** Name servers are asked only if the addresses have changed. */
	private Survey again(Platform platform, String host) {
		List<LocalAddress> all = List.copyOf(platform.ownAddresses());
		if (all.equals(this.addresses)) {
			return this;
		}
		return new Survey(all, all.stream().map(LocalAddress::address).collect(Collectors.toSet()),
				platform.broadcastAddresses(), new SelfCheck(platform).addressesSoon(host));
	}

	/** Repeats surveys on another thread. To be used on the owner's thread. */
	public static final class Repeater {

		private static final long SHORTEST_PAUSE = TimeUnit.SECONDS.toNanos(1);

		/** A pause is at least so much longer than the survey before it. */
		private static final int PAUSE_FACTOR = 10;

		/**
		 * One for all nodes of the process, which ends as soon as it has nothing to do.
		 */
		private static final Executor THREAD = new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS,
				new LinkedBlockingQueue<>(), (task) -> {
					Thread thread = new Thread(task, "membership-addresses");
					thread.setDaemon(true);
					return thread;
				});

		private final Platform platform;

		private final Executor owner;

		private long dueNanos;

		private boolean isLooking;

		/**
		 * Creates a repeater, which begins with a pause.
		 * @param platform the machine
		 * @param owner runs tasks on the owner's thread
		 */
		public Repeater(Platform platform, Executor owner) {
			this.platform = platform;
			this.owner = owner;
			this.dueNanos = platform.nanoTime() + SHORTEST_PAUSE;
		}

		/**
		 * Looks again, unless that was done a moment ago.
		 * @param last the survey in use
		 * @param self the URI of the node
		 * @param whenChanged receives a survey that differs, later, on the owner's thread
		 */
		public void repeat(Survey last, MemberUri self, Consumer<Survey> whenChanged) {
			long begin = this.platform.nanoTime();
			if (this.isLooking || begin - this.dueNanos < 0) {
				return;
			}
			this.dueNanos = begin + SHORTEST_PAUSE;
			Runnable look = LookupThreads.lookup(() -> last.again(this.platform, self.host()), last, this.owner,
					(Survey found) -> {
						this.isLooking = false;
						this.dueNanos = begin + Math.max(SHORTEST_PAUSE,
								PAUSE_FACTOR * Math.min(this.platform.nanoTime() - begin, SHORTEST_PAUSE));
						if (!found.equals(last)) {
							whenChanged.accept(found);
						}
					});
			Executor executor = this.platform.names().isImmediate() ? Runnable::run : THREAD;
			this.isLooking = true;
			try {
				executor.execute(look);
			}
			catch (OutOfMemoryError ex) {
				// No thread now; the probe that asked must go on, and the next one asks
				// again
				this.isLooking = false;
			}
		}

	}

}

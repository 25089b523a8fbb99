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
 * A snapshot of this host's network addresses. Listing thousands of addresses can take
 * most of a second, so the protocol thread only reads snapshots. Internal API.
 *
 * @param addresses all addresses, in the platform's order
 * @param own the same addresses without their interfaces
 * @param broadcasts the broadcast destinations
 * @param named the addresses that the advertised host resolved to
 */
public record Survey(List<LocalAddress> addresses, Set<InetAddress> own, List<InetAddress> broadcasts,
		List<InetAddress> named) {

	static final Survey NONE = new Survey(List.of(), Set.of(), List.of(), List.of());

	/**
	 * Takes a snapshot. This method blocks.
	 * @param platform provides the addresses
	 * @param host the host that the node advertises
	 * @return the snapshot
	 */
	public static Survey of(Platform platform, String host) {
		return NONE.again(platform, host);
	}

	/** Takes a new snapshot. DNS is queried only if the local addresses have changed. */
	private Survey again(Platform platform, String host) {
		List<LocalAddress> all = List.copyOf(platform.ownAddresses());
		if (all.equals(this.addresses)) {
			return this;
		}
		return new Survey(all, all.stream().map(LocalAddress::address).collect(Collectors.toSet()),
				platform.broadcastAddresses(), new SelfCheck(platform).addressesSoon(host));
	}

	/**
	 * Refreshes a snapshot on a background thread. Must be used on the owner's thread.
	 */
	public static final class Repeater {

		private static final long SHORTEST_PAUSE = TimeUnit.SECONDS.toNanos(1);

		/**
		 * The interval is this multiple of the last refresh's duration, from 1 to 10
		 * seconds.
		 */
		private static final int PAUSE_FACTOR = 10;

		/**
		 * One thread for all nodes in the process. It ends as soon as it is idle.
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
		 * Creates a refresher whose first refresh is due after one second.
		 * @param platform provides the addresses
		 * @param owner runs tasks on the owner's thread
		 */
		public Repeater(Platform platform, Executor owner) {
			this.platform = platform;
			this.owner = owner;
			this.dueNanos = platform.nanoTime() + SHORTEST_PAUSE;
		}

		/**
		 * Starts a refresh, unless one is running or the next is not due yet.
		 * @param last the current snapshot
		 * @param self the URI of this node
		 * @param whenChanged called later on the owner's thread with the new snapshot, if
		 * it differs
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
				// No thread is available. The calling probe must continue, and the next
				// probe retries
				this.isLooking = false;
			}
		}

	}

}

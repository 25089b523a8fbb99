package io.membership.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

import io.membership.net.LifelinePort;
import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import org.jspecify.annotations.Nullable;

/**
 * Simulates lifelines (idle TCP connections for crash detection) on a
 * {@link VirtualNetwork}. A frozen node keeps its lifelines open. If one endpoint is
 * unplugged or partitioned, only TCP keep-alive informs the other endpoint: after four
 * minutes on the connecting side, after two hours on the accepting side, and sooner if
 * the node requests a check.
 */
final class VirtualLifelines {

	static final Duration KEEP_ALIVE = Duration.ofMinutes(4);

	private static final Duration KEEP_ALIVE_OF_HOST = Duration.ofHours(2);

	private static final Duration CHECK = Duration.ofSeconds(40);

	/** All invitations can use the same port, because their tokens identify them. */
	private static final int PORT = 40_000;

	private final VirtualNetwork network;

	private final Set<End> ends = new LinkedHashSet<>();

	private final Map<Long, End> invitations = new HashMap<>();

	private boolean blocked;

	private int attempts;

	VirtualLifelines(VirtualNetwork network) {
		this.network = network;
	}

	/**
	 * Creates the lifeline port of one node.
	 * @param thread runs tasks on the node's protocol thread, and defers them while the
	 * node is paused
	 * @param isAllowed tests whether an address may connect to the node
	 */
	LifelinePort port(Consumer<Runnable> thread, Predicate<InetAddress> isAllowed) {
		return new Owner(thread, isAllowed);
	}

	/** Blocks or unblocks new lifelines, as a firewall does. */
	void block(boolean block) {
		this.blocked = block;
	}

	/** Resets all lifelines of a node at both endpoints, as a restarting proxy does. */
	void sever(InetSocketAddress node) {
		this.network.locked(() -> {
			for (End end : at(node)) {
				end.tellOther(true);
				end.later(Duration.ZERO, () -> end.over(true));
			}
			return true;
		});
	}

	/**
	 * Resets the lifelines on the given paths at both endpoints. The caller must hold the
	 * network's lock.
	 * @param paths the paths, which must include both directions
	 */
	void sever(Middleboxes.Paths paths) {
		for (End end : this.ends) {
			if (end.other != null && this.network.isBetween(end.address, end.other.address, paths)) {
				end.later(Duration.ZERO, () -> end.over(true));
			}
		}
	}

	/** Returns the number of a node's listening and connected lifeline sockets. */
	int sockets(InetSocketAddress node) {
		return at(node).size();
	}

	/**
	 * Returns the peers to which a node has a lifeline that is open at both endpoints.
	 */
	List<InetSocketAddress> partners(InetSocketAddress node) {
		return at(node).stream().<InetSocketAddress>mapMulti((end, partners) -> {
			if (end.isOpen && end.other != null && end.other.isOpen) {
				partners.accept(end.other.address);
			}
		}).toList();
	}

	/** Returns the total number of connection attempts. */
	int attempts() {
		return this.attempts;
	}

	private List<End> at(InetSocketAddress node) {
		VirtualPort port = this.network.port(node);
		return this.ends.stream().filter((end) -> end.port == port).toList();
	}

	private final class Owner implements LifelinePort {

		private final Consumer<Runnable> thread;

		private final Predicate<InetAddress> isAllowed;

		Owner(Consumer<Runnable> thread, Predicate<InetAddress> isAllowed) {
			this.thread = thread;
			this.isAllowed = isAllowed;
		}

		@Override
		public Cancellable invite(InetSocketAddress own, long word, IntConsumer whenListening,
				LifelineListener listener) {
			End host = new End(this, own, word, listener);
			host.keepAlive = KEEP_ALIVE_OF_HOST;
			VirtualLifelines.this.invitations.put(word, host);
			whenListening.accept(PORT);
			return host;
		}

		@Override
		public Cancellable connect(InetSocketAddress own, InetSocketAddress to, long word, LifelineListener listener) {
			End guest = new End(this, own, word, listener);
			End host = VirtualLifelines.this.invitations.get(word);
			VirtualLifelines.this.attempts++;
			if (host != null && host.address.getAddress().equals(to.getAddress()) && !VirtualLifelines.this.blocked) {
				guest.dial(host);
			}
			return guest;
		}

		@Override
		public void check(Cancellable line) {
			if (line instanceof End end && end.other != null && !end.other.exists()) {
				end.later(CHECK, () -> end.over(false));
			}
		}

		@Override
		public void close() {
			VirtualLifelines.this.network.locked(() -> {
				List<End> own = VirtualLifelines.this.ends.stream().filter((end) -> end.owner == this).toList();
				own.forEach((end) -> end.close(true));
				return true;
			});
		}

	}

	private final class End implements Cancellable {

		private final Owner owner;

		private final InetSocketAddress address;

		/**
		 * Identifies the node, because other nodes may use the same address at other
		 * times.
		 */
		private final @Nullable VirtualPort port;

		private final long word;

		private final LifelineListener listener;

		private @Nullable End other;

		private boolean isOpen;

		private Duration keepAlive = KEEP_ALIVE;

		End(Owner owner, InetSocketAddress address, long word, LifelineListener listener) {
			this.owner = owner;
			this.address = address;
			this.port = VirtualLifelines.this.network.port(address);
			this.word = word;
			this.listener = listener;
			VirtualLifelines.this.ends.add(this);
			later(LifelinePort.PATIENCE, () -> {
				if (!this.isOpen) {
					over(false);
				}
			});
		}

		void dial(End host) {
			if (!isRefusedBefore(host)) {
				send(host, () -> host.welcome(this));
			}
		}

		private boolean isRefusedBefore(End host) {
			return VirtualLifelines.this.network.refusesConnection(this.address, host.address,
					() -> run(() -> over(false)));
		}

		void welcome(End guest) {
			if (!this.isOpen && guest.exists() && !guest.isRefusedBefore(this)
					&& this.owner.isAllowed.test(guest.address.getAddress())) {
				this.other = guest;
				guest.other = this;
				open();
				send(guest, guest::open);
			}
		}

		private void open() {
			this.isOpen = true;
			this.listener.opened();
		}

		void over(boolean broke) {
			boolean wasOpen = this.isOpen;
			this.other = broke ? null : this.other;
			cancel();
			this.listener.over(broke && wasOpen);
		}

		@Override
		public void cancel() {
			close(false);
		}

		void close(boolean broke) {
			this.isOpen = false;
			VirtualLifelines.this.invitations.remove(this.word, this);
			if (VirtualLifelines.this.ends.remove(this)) {
				tellOther(broke);
			}
		}

		void tellOther(boolean broke) {
			End to = this.other;
			if (to != null && !send(to, () -> to.over(broke))) {
				to.later(to.keepAlive, () -> to.over(false));
			}
		}

		boolean send(End to, Runnable arrival) {
			return VirtualLifelines.this.network.reach(this.address, to.address, () -> to.run(arrival));
		}

		void later(Duration delay, Runnable task) {
			VirtualLifelines.this.network.after(delay.toNanos(), () -> run(task));
		}

		private void run(Runnable task) {
			this.owner.thread.accept(() -> {
				if (exists()) {
					task.run();
				}
			});
		}

		private boolean exists() {
			return VirtualLifelines.this.ends.contains(this);
		}

	}

}

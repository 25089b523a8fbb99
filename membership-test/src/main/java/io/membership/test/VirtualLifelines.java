package io.membership.test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.membership.net.LifelinePort;
import io.membership.swim.Cancellable;
import io.membership.swim.LifelineListener;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a node on a {@link VirtualNetwork}. A node that is frozen keeps
 * them, and whoever is unplugged, or cut off, closes none that anybody would hear of.
 */
final class VirtualLifelines implements LifelinePort {

	private static final long CONNECT_TIMEOUT = Duration.ofSeconds(3).toNanos();

	private final VirtualNetwork network;

	private final Consumer<Runnable> thread;

	private final Predicate<InetAddress> isAllowed;

	private final Set<Line> own = new LinkedHashSet<>();

	private final Set<Line> accepted = new LinkedHashSet<>();

	private @Nullable VirtualPort port;

	/**
	 * Creates lifelines.
	 * @param thread runs tasks on the node's thread, when that does not pause
	 * @param isAllowed whether somebody at an address may connect to the node
	 */
	VirtualLifelines(VirtualNetwork network, Consumer<Runnable> thread, Predicate<InetAddress> isAllowed) {
		this.network = network;
		this.thread = thread;
		this.isAllowed = isAllowed;
	}

	@Override
	public boolean listen(InetSocketAddress address) {
		return this.network.locked(() -> {
			VirtualPort listening = this.network.port(address);
			if (listening != this.port) {
				stopListening();
				this.port = listening;
			}
			if (listening != null) {
				listening.accept(this);
			}
			return listening != null;
		});
	}

	@Override
	public void stopListening() {
		this.network.locked(() -> {
			if (this.port != null) {
				this.port.accept(null);
				this.port = null;
			}
			this.accepted.forEach((line) -> line.answer(true));
			this.accepted.clear();
			return true;
		});
	}

	@Override
	public Cancellable open(InetSocketAddress from, InetSocketAddress to, LifelineListener whenOver) {
		Line line = new Line(from, to, whenOver);
		return this.network.locked(() -> {
			this.own.add(line);
			if (!this.network.reach(from, to, line::arrive)) {
				this.network.after(CONNECT_TIMEOUT, () -> line.over(false));
			}
			return () -> this.own.remove(line);
		});
	}

	@Override
	public void close() {
		stopListening();
		this.own.clear();
	}

	/** Returns how many the node has opened, and takes for open. */
	int count() {
		return this.own.size();
	}

	private final class Line {

		private final InetSocketAddress from;

		private final InetSocketAddress to;

		private final LifelineListener whenOver;

		Line(InetSocketAddress from, InetSocketAddress to, LifelineListener whenOver) {
			this.from = from;
			this.to = to;
			this.whenOver = whenOver;
		}

		void arrive() {
			VirtualPort target = VirtualLifelines.this.network.port(this.to);
			VirtualLifelines accepting = (target != null) ? target.lifelines() : null;
			if (accepting != null && accepting.isAllowed.test(this.from.getAddress())) {
				accepting.accepted.add(this);
			}
			else {
				answer(accepting != null);
			}
		}

		/** Tells whoever opened it that it is closed. */
		void answer(boolean wasOpen) {
			VirtualLifelines.this.network.reach(this.to, this.from, () -> over(wasOpen));
		}

		void over(boolean wasOpen) {
			VirtualLifelines.this.thread.accept(() -> {
				if (VirtualLifelines.this.own.remove(this)) {
					this.whenOver.over(wasOpen);
				}
			});
		}

	}

}

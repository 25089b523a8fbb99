package io.membership.test;

import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.membership.test.Traffic.Fate;

/**
 * Delivers packets over a {@link Network} and applies its faults: latency, loss,
 * duplication, reordering, corruption, the MTU and partitions. {@code SimulatedMesh},
 * {@code VirtualNetwork} and the engine's own tests all use this network model. The
 * engine's build compiles this source file and its dependencies directly.
 */
final class Carrier {

	private static final int MOST_BITS_FLIPPED = 3;

	private final VirtualTime time;

	private final Network network;

	private final SplittableRandom random;

	private final Consumer<Fate> mishaps;

	Carrier(VirtualTime time, Network network, SplittableRandom random) {
		this(time, network, random, (fate) -> {
		});
	}

	Carrier(VirtualTime time, Network network, SplittableRandom random, Consumer<Fate> mishaps) {
		this.time = time;
		this.network = network;
		this.random = random;
		this.mishaps = mishaps;
	}

	/**
	 * Sends a packet. Depending on the link, it arrives never, once or twice, and may be
	 * corrupted.
	 */
	void send(int from, int to, byte[] datagram, Consumer<byte[]> arrival) {
		Link link = this.network.link(from, to);
		if (this.network.isCut(from, to)) {
			this.mishaps.accept(Fate.CUT);
		}
		else if (datagram.length + Link.HEADERS > link.mtu()) {
			this.mishaps.accept(Fate.TOO_LARGE);
		}
		else if (!strikes(link.loss(), Fate.LOST)) {
			deliver(link, datagram, arrival);
			if (strikes(link.duplication(), Fate.DUPLICATED)) {
				deliver(link, datagram, arrival);
			}
		}
	}

	/**
	 * Sends an ICMP "port unreachable" message, which can be lost like any other packet.
	 */
	void refuse(int from, int to, Runnable arrival) {
		if (!this.network.isCut(from, to) && !Link.strikes(this.network.link(from, to).loss(), this.random)) {
			reach(from, to, arrival);
		}
	}

	/**
	 * Sends a message that is retransmitted until it arrives, as with TCP.
	 * @return {@code false} if the path is cut
	 */
	boolean reach(int from, int to, Runnable arrival) {
		if (this.network.isCut(from, to)) {
			return false;
		}
		after(this.network.link(from, to), arrival);
		return true;
	}

	private void deliver(Link link, byte[] datagram, Consumer<byte[]> arrival) {
		byte[] arriving = strikes(link.corruption(), Fate.CORRUPTED) ? corrupted(datagram) : datagram;
		after(link, () -> arrival.accept(arriving));
	}

	private void after(Link link, Runnable arrival) {
		this.time.at(this.time.nanos() + link.way(this.random), arrival);
	}

	private boolean strikes(double probability, Fate fate) {
		boolean strikes = Link.strikes(probability, this.random);
		if (strikes) {
			this.mishaps.accept(fate);
		}
		return strikes;
	}

	private byte[] corrupted(byte[] datagram) {
		byte[] corrupted = datagram.clone();
		int bits = this.random.nextInt(1, MOST_BITS_FLIPPED + 1);
		for (int i = 0; i < bits; i++) {
			int bit = this.random.nextInt(datagram.length * Byte.SIZE);
			corrupted[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
		}
		return corrupted;
	}

}

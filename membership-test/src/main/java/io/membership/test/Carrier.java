package io.membership.test;

import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.membership.test.Traffic.Fate;

/**
 * Carries datagrams over a {@link Network}, with all that can happen to them on the way.
 * It is the one model of a network: under {@code SimulatedMesh}, under
 * {@code VirtualNetwork}, and under the engine's own tests, whose build compiles this
 * file and those that it needs.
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

	/** Lets a datagram arrive later: never, once or twice, and maybe not as it was. */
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

	/** Lets a host's "port unreachable" arrive later, unless it is lost. */
	void refuse(int from, int to, Runnable arrival) {
		if (!this.network.isCut(from, to) && !Link.strikes(this.network.link(from, to).loss(), this.random)) {
			reach(from, to, arrival);
		}
	}

	/**
	 * Lets something arrive later that is sent until it does, as TCP sends.
	 * @return whether there is a way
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

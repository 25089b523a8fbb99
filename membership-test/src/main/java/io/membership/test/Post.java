package io.membership.test;

import java.util.SplittableRandom;

import io.membership.MemberUri;
import io.membership.MembershipObserver.MessageType;
import io.membership.net.IcmpRefusalDetector;
import io.membership.swim.SendResult;
import io.membership.test.Traffic.Fate;

/**
 * Takes the datagrams of simulated members to the {@link Carrier} and from it, and counts
 * them.
 */
final class Post {

	private final World world;

	private final Carrier carrier;

	private final Fingerprint fingerprint = new Fingerprint();

	Post(World world, SplittableRandom random) {
		this.world = world;
		this.carrier = new Carrier(world.time(), world.network(), random, this::met);
	}

	/** Returns a number that stands for all datagrams that were ever sent. */
	long fingerprint() {
		return this.fingerprint.value();
	}

	SendResult send(int from, MemberUri uri, MessageType type, byte[] bytes) {
		return send(from, uri, type, bytes, Post::tellNobody);
	}

	/**
	 * Sends as well, and tells of a refusal: the host of a member that does not run
	 * answers each datagram with one that is subject to the way back.
	 */
	void probeRefusal(int from, MemberUri uri, MessageType type, byte[] bytes, Runnable onRefused) {
		long patienceEnds = this.world.time().nanos() + IcmpRefusalDetector.PATIENCE.toNanos();
		int to = this.world.census().member(uri);
		send(from, uri, type, bytes, () -> refuse(to, from, patienceEnds, onRefused));
	}

	private static void tellNobody() {
	}

	private void refuse(int refusing, int sender, long patienceEnds, Runnable onRefused) {
		if (this.world.hostLives(refusing)) {
			this.carrier.refuse(refusing, sender, () -> {
				if (this.world.time().nanos() <= patienceEnds) {
					onRefused.run();
				}
			});
		}
	}

	private SendResult send(int from, MemberUri uri, MessageType type, byte[] bytes, Runnable whenUnheard) {
		int to = this.world.census().member(uri);
		if (!this.world.network().isResolvable(to)) {
			return SendResult.UNRESOLVABLE;
		}
		this.world.counters().sent(type, bytes.length);
		this.fingerprint.add(this.world.time().nanos(), from, to, bytes);
		this.world.wiretaps().forEach((wiretap) -> wiretap.onDatagram(from, to, bytes));
		if (to == 0) {
			met(Fate.UNHEARD);
		}
		else {
			this.carrier.send(from, to, bytes, (arriving) -> arrive(to, new Datagram(from, arriving), whenUnheard));
		}
		return SendResult.SENT;
	}

	private void arrive(int to, Datagram datagram, Runnable whenUnheard) {
		SimulatedMember recipient = this.world.member(to);
		if (recipient == null) {
			met(Fate.UNHEARD);
			whenUnheard.run();
		}
		else {
			met(recipient.worker().receive(datagram) ? Fate.DELIVERED : Fate.OVERFLOWED);
		}
	}

	private void met(Fate fate) {
		this.world.counters().met(fate);
	}

}

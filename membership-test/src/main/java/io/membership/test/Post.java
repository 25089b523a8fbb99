package io.membership.test;

import java.util.SplittableRandom;

import io.membership.MemberUri;
import io.membership.MembershipObserver.MessageType;
import io.membership.net.IcmpRefusalDetector;
import io.membership.swim.SendResult;
import io.membership.test.Traffic.Fate;

/**
 * Routes packets between simulated members through the {@link Carrier}, and records them
 * in the traffic counters, the fingerprint and the wiretaps.
 */
final class Post {

	private final World world;

	private final Carrier carrier;

	private final Fingerprint fingerprint = new Fingerprint();

	Post(World world, SplittableRandom random) {
		this.world = world;
		this.carrier = new Carrier(world.time(), world.network(), random, this::met);
	}

	/** Returns a hash of all packets that have been sent. */
	long fingerprint() {
		return this.fingerprint.value();
	}

	SendResult send(int from, MemberUri uri, MessageType type, byte[] bytes) {
		return send(from, uri, type, bytes, Post::tellNobody);
	}

	/**
	 * Sends a packet and reports a refusal (ICMP port unreachable) to the callback. If
	 * the recipient has stopped but its host is up, the host answers with a refusal,
	 * which is subject to the faults of the return path.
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

package io.membership.test;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.membership.MemberUri;

/**
 * Adapts the simulated network of {@code membership-test}, which identifies members by
 * number, to member URIs. This class is in the simulator's package because
 * {@link Carrier} is not public.
 */
public final class UriNetwork {

	private final Network network = new Network(
			Link.LAN.withLatency(Latency.fixed(Duration.ofNanos(200_000))).withMtu(Integer.MAX_VALUE), (touched) -> {
			});

	private final Map<MemberUri, Integer> numbers = new HashMap<>();

	private final Carrier carrier;

	public UriNetwork(ManualTime time, SplittableRandom random) {
		this.carrier = new Carrier(time.time, this.network, random);
	}

	/** Sets the latency of all links, including links with their own loss rate. */
	public void setLatency(Latency latency) {
		this.network.everywhere(this.network.everywhere().withLatency(latency));
	}

	public void setLoss(double probability) {
		this.network.everywhere(this.network.everywhere().withLoss(probability));
	}

	public void setLoss(MemberUri from, MemberUri to, double probability) {
		Latency asEverywhere = (random) -> this.network.everywhere().latency().draw(random);
		this.network.between(number(from), number(to),
				this.network.everywhere().withLatency(asEverywhere).withLoss(probability));
	}

	public void send(MemberUri from, MemberUri to, byte[] datagram, Consumer<byte[]> arrival) {
		this.carrier.send(number(from), number(to), datagram, arrival);
	}

	public void refuse(MemberUri from, MemberUri to, Runnable arrival) {
		this.carrier.refuse(number(from), number(to), arrival);
	}

	private int number(MemberUri uri) {
		return this.numbers.computeIfAbsent(uri, (unknown) -> this.numbers.size() + 1);
	}

}

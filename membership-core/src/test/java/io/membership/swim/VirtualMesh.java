package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.test.Latency;
import io.membership.test.ManualTime;
import io.membership.test.UriNetwork;

import static org.assertj.core.api.Assertions.fail;

/**
 * Bare protocols and scripted peers on the virtual network, in one thread. Everything
 * that happens follows from the seed, which its text shows: put the mesh into the
 * description of an assertion.
 */
final class VirtualMesh {

	/** What every extension brings, and one that changes no datagram. */
	static final MembershipOptions BARELY_EXTENDED = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.ADAPTIVE_TIMEOUT))
		.build();

	private final long seed;

	private final SplittableRandom random;

	private final ManualTime time = new ManualTime();

	private final Map<MemberUri, Endpoint> endpoints = new LinkedHashMap<>();

	private final Set<MemberUri> unresolvable = new HashSet<>();

	private final Set<MemberUri> refusing = new HashSet<>();

	private final UriNetwork network;

	private final Map<Route, Endpoint> routes = new HashMap<>();

	private int datagrams;

	private int largestDatagram;

	VirtualMesh(long seed) {
		this.seed = seed;
		this.random = new SplittableRandom(seed);
		this.network = new UriNetwork(this.time, this.random);
	}

	/** Returns the URI of a host in this world. */
	static MemberUri uri(int number) {
		return MemberUri.of("m" + number, 3301);
	}

	/** Returns the URI of a further member on a host, with an index from 1. */
	static MemberUri uri(int host, int index) {
		return MemberUri.of("m" + host, 3301 + index);
	}

	ManualTime time() {
		return this.time;
	}

	// Inhabitants

	/** Creates a node that has not begun. */
	VirtualNode node(int number, MembershipOptions options) {
		return add(new VirtualNode(this, uri(number), options, this.random.split()));
	}

	/** Creates a node with default options that has not begun. */
	VirtualNode node(int number) {
		return node(number, MembershipOptions.REFERENCE);
	}

	/**
	 * Creates nodes that greet the first one, each at a random moment of its period.
	 * @param options those of the nodes, by turns
	 */
	List<VirtualNode> star(int size, MembershipOptions... options) {
		List<VirtualNode> nodes = new ArrayList<>();
		for (int i = 1; i <= size; i++) {
			VirtualNode node = node(i, options[(i - 1) % options.length]);
			nodes.add(node);
			long delay = this.random.nextLong(node.protocol().options().protocolPeriod().toNanos());
			this.time.schedule(Duration.ofNanos(delay), () -> {
				node.begin();
				node.protocol().join(List.of(uri(1)), 0);
			});
		}
		return nodes;
	}

	/** Creates somebody whose every word is scripted. */
	FakePeer peer(int number) {
		return peer(uri(number));
	}

	FakePeer peer(MemberUri uri) {
		return add(new FakePeer(this, uri));
	}

	private <T extends Endpoint> T add(T endpoint) {
		this.endpoints.put(endpoint.uri(), endpoint);
		this.refusing.remove(endpoint.uri());
		return endpoint;
	}

	/** Makes an endpoint reachable by another name from now on. */
	void rename(MemberUri before, Endpoint endpoint) {
		this.endpoints.remove(before, endpoint);
		this.endpoints.put(endpoint.uri(), endpoint);
	}

	/** Lets an endpoint be reached by one more name. */
	void alias(MemberUri other, Endpoint endpoint) {
		this.endpoints.put(other, endpoint);
	}

	/** Lets a name mean something else to one endpoint than to the others. */
	void route(Endpoint from, MemberUri name, Endpoint to) {
		this.routes.put(new Route(from, name), to);
	}

	void remove(Endpoint endpoint) {
		this.endpoints.remove(endpoint.uri(), endpoint);
	}

	/**
	 * Removes an endpoint, whose host lives and refuses datagrams until somebody else
	 * gets the URI; who is only removed is gone with the host, and silent.
	 */
	void refuse(Endpoint endpoint) {
		remove(endpoint);
		this.refusing.add(endpoint.uri());
	}

	// Weather

	/** Sets how long a datagram is under way. */
	void setLatency(Duration shortest, Duration longest) {
		this.network.setLatency(Latency.uniform(shortest, longest));
	}

	/** Loses datagrams from one to another with a probability, 1 to cut the link. */
	void setLoss(MemberUri from, MemberUri to, double probability) {
		this.network.setLoss(from, to, probability);
	}

	/** Loses all datagrams between two. */
	void cut(MemberUri one, MemberUri other) {
		setLoss(one, other, 1);
		setLoss(other, one, 1);
	}

	/** Ends all losses between two. */
	void heal(MemberUri one, MemberUri other) {
		setLoss(one, other, 0);
		setLoss(other, one, 0);
	}

	/** Loses datagrams on all other links with a probability. */
	void setLossEverywhere(double probability) {
		this.network.setLoss(probability);
	}

	/** Takes a name out of the name service. */
	void setUnresolvable(MemberUri uri) {
		this.unresolvable.add(uri);
	}

	SendResult send(MemberUri from, MemberUri to, byte[] datagram) {
		return send(from, to, datagram, (arriving) -> arrive(from, to, arriving));
	}

	/** Sends from an endpoint for which names may mean something else. */
	SendResult send(Endpoint from, MemberUri to, byte[] datagram) {
		Endpoint recipient = this.routes.get(new Route(from, to));
		return (recipient != null)
				? send(from.uri(), to, datagram, (arriving) -> recipient.receive(arriving, from.uri()))
				: send(from.uri(), to, datagram);
	}

	/** Sends as well, and tells the sender if the host of the recipient refuses. */
	void probeRefusal(MemberUri from, MemberUri to, byte[] datagram, Runnable onRefused) {
		send(from, to, datagram, (arriving) -> {
			arrive(from, to, arriving);
			if (this.refusing.contains(to) && !this.endpoints.containsKey(to)) {
				this.network.refuse(to, from, onRefused);
			}
		});
	}

	private SendResult send(MemberUri from, MemberUri to, byte[] datagram, Consumer<byte[]> arrival) {
		if (this.unresolvable.contains(to)) {
			return SendResult.UNRESOLVABLE;
		}
		this.datagrams++;
		this.largestDatagram = Math.max(this.largestDatagram, datagram.length);
		this.network.send(from, to, datagram, arrival);
		return SendResult.SENT;
	}

	private void arrive(MemberUri from, MemberUri to, byte[] datagram) {
		Endpoint recipient = this.endpoints.get(to);
		if (recipient != null) {
			recipient.receive(datagram, from);
		}
	}

	// Time

	void advance(Duration duration) {
		this.time.advance(duration);
	}

	/**
	 * Goes on until something is the case.
	 * @return how long that took
	 */
	Duration until(String what, Duration atMost, BooleanSupplier condition) {
		Duration begin = this.time.elapsed();
		while (!condition.getAsBoolean()) {
			if (!this.time.stepWithin(begin.plus(atMost))) {
				return fail("Not within %s: %s (%s)", atMost, what, this);
			}
		}
		return this.time.elapsed().minus(begin);
	}

	/** Returns how many datagrams were sent. */
	int datagrams() {
		return this.datagrams;
	}

	int largestDatagram() {
		return this.largestDatagram;
	}

	@Override
	public String toString() {
		return "mesh of seed " + this.seed + " after " + this.time.elapsed();
	}

	/** Whoever receives datagrams under a URI. */
	interface Endpoint {

		MemberUri uri();

		void receive(byte[] datagram, MemberUri from);

	}

	private record Route(Endpoint from, MemberUri name) {

	}

}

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
import io.membership.swim.state.SendResult;
import io.membership.test.Latency;
import io.membership.test.ManualClock;
import io.membership.test.TestSeeds;
import io.membership.test.UriNetworkAdapter;

import static org.assertj.core.api.Assertions.fail;

/**
 * Runs protocol instances and scripted peers on a simulated network, in one thread. The
 * random seed determines the whole run. {@link #toString()} includes that seed, so pass
 * the cluster to the description of an assertion.
 */
public final class VirtualSwimCluster {

	/**
	 * Options that enable a single protocol extension. That extension does not change any
	 * packet. Some behavior is active as soon as a node has at least one extension. Use
	 * these options to test that behavior.
	 */
	public static final MembershipOptions MINIMAL_EXTENSIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.ADAPTIVE_TIMEOUT))
		.build();

	private final long seed;

	private final SplittableRandom random;

	private final ManualClock time = new ManualClock();

	private final Map<MemberUri, Endpoint> endpoints = new LinkedHashMap<>();

	private final Set<MemberUri> unresolvable = new HashSet<>();

	private final Set<MemberUri> refusing = new HashSet<>();

	private final UriNetworkAdapter network;

	private final Map<Route, Endpoint> routes = new HashMap<>();

	private int packetCount;

	private int largestPacketSize;

	public VirtualSwimCluster(long seed) {
		this.seed = TestSeeds.vary(seed);
		this.random = new SplittableRandom(this.seed);
		this.network = new UriNetworkAdapter(this.time, this.random);
	}

	/** Returns the URI of the numbered host. */
	public static MemberUri uri(int number) {
		return MemberUri.of("m" + number, 3301);
	}

	/** Returns the URI of an additional member on a host. The index starts at 1. */
	public static MemberUri uri(int host, int index) {
		return MemberUri.of("m" + host, 3301 + index);
	}

	public ManualClock time() {
		return this.time;
	}

	// Nodes and peers

	/** Creates a node without starting it. */
	public VirtualNode node(int number, MembershipOptions options) {
		return node(uri(number), options);
	}

	/** Creates a node with any URI, without starting it. */
	public VirtualNode node(MemberUri uri, MembershipOptions options) {
		return add(new VirtualNode(this, uri, options, this.random.split()));
	}

	/** Creates a node with extensions off, without starting it. */
	public VirtualNode node(int number) {
		return node(number, MembershipOptions.REFERENCE);
	}

	/**
	 * Creates nodes that each start at a random time within one protocol period and join
	 * through the first node.
	 * @param options the options, assigned to the nodes round-robin
	 */
	public List<VirtualNode> star(int size, MembershipOptions... options) {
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

	/** Creates a peer whose messages the test scripts. */
	public FakePeer peer(int number) {
		return peer(uri(number));
	}

	public FakePeer peer(MemberUri uri) {
		return add(new FakePeer(this, uri));
	}

	private <T extends Endpoint> T add(T endpoint) {
		this.endpoints.put(endpoint.uri(), endpoint);
		this.refusing.remove(endpoint.uri());
		return endpoint;
	}

	/** Moves an endpoint from its previous URI to its current URI. */
	void rename(MemberUri before, Endpoint endpoint) {
		this.endpoints.remove(before, endpoint);
		this.endpoints.put(endpoint.uri(), endpoint);
	}

	/** Makes an endpoint reachable at an additional URI. */
	public void alias(MemberUri other, Endpoint endpoint) {
		this.endpoints.put(other, endpoint);
	}

	/**
	 * Overrides the recipient of a URI for one sender. Packets that {@code from} sends to
	 * {@code name} then arrive at {@code to}.
	 */
	public void route(Endpoint from, MemberUri name, Endpoint to) {
		this.routes.put(new Route(from, name), to);
	}

	public void remove(Endpoint endpoint) {
		this.endpoints.remove(endpoint.uri(), endpoint);
	}

	/**
	 * Removes an endpoint but keeps its host running. The host answers packets with ICMP
	 * port unreachable until another endpoint takes the URI. In contrast, {@link #remove}
	 * simulates a lost host, which does not respond.
	 */
	public void refuse(Endpoint endpoint) {
		remove(endpoint);
		this.refusing.add(endpoint.uri());
	}

	// Network faults

	/** Sets the range of the one-way latency. */
	public void setLatency(Duration shortest, Duration longest) {
		this.network.setLatency(Latency.uniform(shortest, longest));
	}

	/**
	 * Sets the packet loss probability in one direction. A probability of 1 cuts the
	 * link.
	 */
	public void setLoss(MemberUri from, MemberUri to, double probability) {
		this.network.setLoss(from, to, probability);
	}

	/** Drops all packets between two members. */
	public void cut(MemberUri one, MemberUri other) {
		setLoss(one, other, 1);
		setLoss(other, one, 1);
	}

	/** Ends all packet loss between two members. */
	public void heal(MemberUri one, MemberUri other) {
		setLoss(one, other, 0);
		setLoss(other, one, 0);
	}

	/**
	 * Sets the packet loss probability of all links that have no setting of their own.
	 */
	public void setLossEverywhere(double probability) {
		this.network.setLoss(probability);
	}

	/** Makes name resolution fail for the URI. */
	public void setUnresolvable(MemberUri uri) {
		this.unresolvable.add(uri);
	}

	SendResult send(MemberUri from, MemberUri to, byte[] packet) {
		return send(from, to, packet, (arriving) -> arrive(from, to, arriving));
	}

	/** Sends a packet, applying the routes of the sending endpoint. */
	SendResult send(Endpoint from, MemberUri to, byte[] packet) {
		Endpoint recipient = this.routes.get(new Route(from, to));
		return (recipient != null) ? send(from.uri(), to, packet, (arriving) -> recipient.receive(arriving, from.uri()))
				: send(from.uri(), to, packet);
	}

	/**
	 * Sends a packet, and runs the callback if the recipient's host answers with ICMP
	 * port unreachable.
	 */
	void probeRefusal(MemberUri from, MemberUri to, byte[] packet, Runnable onRefused) {
		send(from, to, packet, (arriving) -> {
			arrive(from, to, arriving);
			if (this.refusing.contains(to) && !this.endpoints.containsKey(to)) {
				this.network.refuse(to, from, onRefused);
			}
		});
	}

	private SendResult send(MemberUri from, MemberUri to, byte[] packet, Consumer<byte[]> arrival) {
		if (this.unresolvable.contains(to)) {
			return SendResult.UNRESOLVABLE;
		}
		this.packetCount++;
		this.largestPacketSize = Math.max(this.largestPacketSize, packet.length);
		this.network.send(from, to, packet, arrival);
		return SendResult.SENT;
	}

	private void arrive(MemberUri from, MemberUri to, byte[] packet) {
		Endpoint recipient = this.endpoints.get(to);
		if (recipient != null) {
			recipient.receive(packet, from);
		}
	}

	// Time

	public void advance(Duration duration) {
		this.time.advance(duration);
	}

	/**
	 * Advances time until the condition holds, and fails the test after the timeout.
	 * @return the elapsed virtual time
	 */
	public Duration until(String description, Duration timeout, BooleanSupplier condition) {
		Duration begin = this.time.elapsed();
		while (!condition.getAsBoolean()) {
			if (!this.time.stepWithin(begin.plus(timeout))) {
				return fail("Not within %s: %s (%s)", timeout, description, this);
			}
		}
		return this.time.elapsed().minus(begin);
	}

	/** Returns the number of packets sent. */
	public int packetCount() {
		return this.packetCount;
	}

	int largestPacketSize() {
		return this.largestPacketSize;
	}

	@Override
	public String toString() {
		return "cluster of seed " + this.seed + " after " + this.time.elapsed();
	}

	/** A receiver of packets at a URI. */
	public interface Endpoint {

		MemberUri uri();

		void receive(byte[] packet, MemberUri from);

	}

	private record Route(Endpoint from, MemberUri name) {

	}

}

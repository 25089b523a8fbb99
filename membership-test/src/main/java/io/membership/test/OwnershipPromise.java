package io.membership.test;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.membership.Membership;
import io.membership.Ownership;

/**
 * Checks the guarantees of key ownership (docs/ownership.md). In a converged cluster,
 * each key has exactly one owner, all members agree on that owner, and listeners have
 * been notified. When a member joins or leaves, only its keys move, and no key has two
 * owners. If a minimum cluster size is set, the minority side of a partition gives up its
 * keys. A stopped node reports no owners.
 */
final class OwnershipPromise implements Promise {

	/** The name of a job that has no minimum number of members. */
	private static final String ANY = "any";

	/** The name of a job that requires a majority of the members. */
	private static final String MOST = "most";

	private static final List<String> KEYS = IntStream.range(0, 8).mapToObj((key) -> "key-" + key).toList();

	/** The number of periods within which an isolated member must give up its keys. */
	private static final int PERIODS_ALONE = 6;

	/**
	 * The limit for a minority of several members, which may probe only each other for a
	 * while.
	 */
	private static final int PERIODS_IN_COMPANY = 20;

	/**
	 * The number of periods in which the local health multiplier falls from 9 to 1, one
	 * step per probe.
	 */
	private static final int PERIODS_OF_BAD_HEALTH = 45;

	/**
	 * One period for the roll call, which probes all members, and one for the handover.
	 */
	private static final int PERIODS_TO_SETTLE = 2;

	/** How long a node may search for other members after startup. */
	private static final Duration SEARCH = Duration.ofSeconds(10);

	private static final Duration TICK = Duration.ofMillis(100);

	private final NodeMesh mesh;

	private final Outages outages;

	/** The keys that each node owned when its listener was last called. */
	private final Map<Node, List<String>> told = new HashMap<>();

	/**
	 * For each node in a minority partition, the time by which it must give up its keys.
	 */
	private final Map<Node, Duration> deadlines = new HashMap<>();

	private int minimum = 1;

	/**
	 * The longest protocol period since the cluster last converged. A period that has
	 * already started is not shortened by new options.
	 */
	private Duration period = Duration.ZERO;

	OwnershipPromise(NodeMesh mesh) {
		this.mesh = mesh;
		this.outages = new Outages(mesh);
	}

	@Override
	public void watch(Node node) {
		Ownership most = node.membership().ownership(MOST);
		most.setMinimumMembers(this.minimum);
		most.takePart();
		most.addListener((work) -> this.told.put(node, owned(node, MOST)));
		node.membership().ownership(ANY).takePart();
	}

	/**
	 * Adjusts the minimum to a majority of the current cluster, as an operator would.
	 */
	@Override
	public void use(SplittableRandom random) {
		int majority = this.mesh.living().size() / 2 + 1;
		if (majority != this.minimum) {
			this.minimum = majority;
			this.deadlines.clear();
			this.mesh.living().forEach((node) -> node.membership().ownership(MOST).setMinimumMembers(majority));
		}
	}

	private static List<String> owned(Node node, String work) {
		return KEYS.stream().filter(node.membership().ownership(work)::isMine).toList();
	}

	@Override
	public void glance() {
		for (Node node : this.mesh.former()) {
			if (!node.membership().ownership(ANY).owners(Ownership.WHOLE, 1).isEmpty()
					|| !this.told.getOrDefault(node, List.of()).isEmpty()) {
				throw this.mesh.failure("Owners: the stopped node " + node + " still reports owners");
			}
			this.deadlines.remove(node);
		}
		Set<Node> seen = new HashSet<>();
		for (Node node : this.mesh.living()) {
			if (node.options().protocolPeriod().compareTo(this.period) > 0) {
				this.period = node.options().protocolPeriod();
				this.deadlines.clear();
			}
			if (!seen.contains(node)) {
				Set<Node> side = this.outages.sideOf(node);
				seen.addAll(side);
				this.mesh.living().stream().filter(side::contains).forEach((member) -> checkSide(member, side.size()));
			}
		}
	}

	private void checkSide(Node node, int size) {
		if (size >= this.minimum || node.host().isFrozen()) {
			this.deadlines.remove(node);
			return;
		}
		Duration patience = this.period.multipliedBy((size == 1) ? PERIODS_ALONE : PERIODS_IN_COMPANY);
		Duration deadline = this.deadlines.computeIfAbsent(node, (added) -> this.mesh.now().plus(patience));
		if (this.mesh.now().compareTo(deadline) > 0 && this.mesh.now().compareTo(node.started().plus(patience)) > 0
				&& !owned(node, MOST).isEmpty()) {
			throw this.mesh
				.failure("Owners: %s still owns keys in a partition of %d members, although the minimum is %d"
					.formatted(node, size, this.minimum));
		}
	}

	/**
	 * Waits until the local health of all members has recovered. A member with degraded
	 * health sends additional probes, and each successful probe improves its score.
	 */
	@Override
	public void awaitSilence() {
		for (int left = PERIODS_OF_BAD_HEALTH; left > 0
				&& this.mesh.living().stream().anyMatch(OwnershipPromise::isInBadHealth); left--) {
			this.mesh.run(this.period);
		}
	}

	private static boolean isInBadHealth(Node node) {
		return !node.options().protocolPeriod().equals(node.membership().state().period());
	}

	@Override
	public void examine(SplittableRandom random) {
		if (this.mesh.living().stream().map(Node::membership).anyMatch(this.mesh::isSelective)) {
			return;
		}
		if (this.mesh.hasTrouble(Trouble.Kind.TWIN)) {
			this.mesh.living()
				.stream()
				.filter((node) -> node.membership().state().duplicateUri())
				.forEach(this::restartTwin);
		}
		use(random);
		this.period = this.mesh.slowest().protocolPeriod();
		awaitOneOwnerEach();
		if (this.mesh.living().size() > 1 && this.mesh.isOrdinary()) {
			goAndComeBack(owners(ANY, KEYS.get(0)).get(0), random);
		}
		if (this.mesh.living().size() > 2 && random.nextBoolean()) {
			cutOff(owners(MOST, KEYS.get(0)).stream().limit(1).toList(), random);
		}
	}

	/**
	 * Restarts a node that has detected a duplicate URI, because it would otherwise own
	 * no keys for ten minutes.
	 */
	private void restartTwin(Node node) {
		if (!owned(node, ANY).isEmpty()) {
			throw this.mesh.failure("Owners: " + node + " owns keys although another process uses its URI");
		}
		this.mesh.leave(node);
		this.mesh.comeBack(node, node.address());
	}

	private void goAndComeBack(Node node, SplittableRandom random) {
		Map<String, List<Node>> staying = KEYS.stream()
			.filter((key) -> !owners(ANY, key).contains(node))
			.collect(Collectors.toMap((key) -> key, (key) -> owners(ANY, key)));
		int how = random.nextInt(3);
		this.mesh.log("owners: " + node + " " + List.of("leaves", "is killed", "loses power").get(how));
		List.<Consumer<Node>>of(this.mesh::leave, this.mesh::crash, this.mesh::vanish).get(how).accept(node);
		this.mesh.run(TICK);
		if (how == 0) {
			checkOneOwnerEach(ANY);
		}
		watchHandOver(staying);
		awaitOneOwnerEach();
		this.mesh.run(this.mesh.hasSeedBeside(node) ? Duration.ZERO : NodeMesh.upTo(100_000, random));
		this.mesh.log("owners: the node restarts");
		this.mesh.comeBack(node, node.address());
		watchHandOver(staying);
		awaitOneOwnerEach();
	}

	private void watchHandOver(Map<String, List<Node>> staying) {
		for (long left = this.period.multipliedBy(PERIODS_ALONE).dividedBy(TICK); left > 0; left--) {
			this.mesh.run(TICK);
			for (String key : KEYS) {
				List<Node> owners = owners(ANY, key);
				if (owners.size() > 1 || !owners.equals(staying.getOrDefault(key, owners))) {
					throw this.mesh.failure("Owners: during a handover, " + key + " is owned by " + owners);
				}
			}
		}
	}

	/**
	 * Isolates an owner and then heals the network. {@link #glance} checks that the owner
	 * gives up its keys in time.
	 */
	private void cutOff(List<Node> owner, SplittableRandom random) {
		if (random.nextBoolean()) {
			this.outages.stutter(owner, random);
		}
		this.mesh.log("owners: " + owner + " is isolated");
		switch (random.nextInt(3)) {
			case 0 -> this.outages.isolate(owner);
			case 1 -> this.outages.deafen(owner);
			default -> this.outages.cut(owner, this.mesh.living());
		}
		this.mesh.run(this.period.multipliedBy(2L * PERIODS_ALONE));
		this.outages.heal();
		this.mesh.recovery().awaitAllRight();
		awaitOneOwnerEach();
	}

	private void awaitOneOwnerEach() {
		this.mesh.run((this.mesh.living().size() == 1) ? SEARCH : Duration.ZERO);
		this.mesh.recovery().awaitCalm(this.period.multipliedBy(PERIODS_TO_SETTLE));
		// Members without extensions may have missed a payload and can receive it at any
		// time
		if (!this.mesh.isOrdinary()) {
			if (!Agreement.of(this.mesh.living().stream().map(Node::membership).toArray(Membership[]::new))
				.getAsBoolean()) {
				return;
			}
			this.mesh.recovery().awaitCalm(this.period.multipliedBy(PERIODS_TO_SETTLE));
		}
		checkOneOwnerEach(ANY);
		if (this.mesh.living().size() >= this.minimum) {
			checkOneOwnerEach(MOST);
		}
		for (Node node : this.mesh.living()) {
			if (!owned(node, MOST).equals(this.told.get(node)) || !node.membership().ownership(MOST).isSettled()) {
				throw this.mesh.failure("Owners: the listener was not notified of the current keys of " + node);
			}
		}
	}

	private void checkOneOwnerEach(String work) {
		for (String key : KEYS) {
			List<Node> owners = owners(work, key);
			if (owners.size() != 1) {
				throw this.mesh.failure("Owners: key %s of job %s must have exactly one owner, but has %s"
					.formatted(key, work, owners));
			}
			for (Node node : this.mesh.living()) {
				if (!node.membership().owner(work, key).equals(Optional.of(owners.get(0).uri()))) {
					throw this.mesh
						.failure("Owners: %s owns key %s of job %s, but %s reports the owner %s (candidates: %s)"
							.formatted(owners, key, work, node, node.membership().owner(work, key),
									node.membership().ownership(work).owners(key, 3)));
				}
			}
		}
	}

	private List<Node> owners(String work, String key) {
		return this.mesh.living().stream().filter((node) -> node.membership().ownership(work).isMine(key)).toList();
	}

}

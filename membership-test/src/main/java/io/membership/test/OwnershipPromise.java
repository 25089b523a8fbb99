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
 * When views are right, each key has one owner, whom all name and listeners know. When a
 * member comes or goes, only its keys move, and none has two owners. The smaller side of
 * a divided network stops if there is a minimum, and a node that has ended names nobody
 * (docs/ownership.md).
 */
final class OwnershipPromise implements Promise {

	/** Work without a minimum. */
	private static final String ANY = "any";

	/** Work that takes more than half of all members. */
	private static final String MOST = "most";

	private static final List<String> KEYS = IntStream.range(0, 8).mapToObj((key) -> "key-" + key).toList();

	/** After so many periods a member that nobody answers has stopped. */
	private static final int PERIODS_ALONE = 6;

	/** The same for several, who may by chance probe only each other for a while. */
	private static final int PERIODS_IN_COMPANY = 20;

	/**
	 * Periods that are stretched ninefold, then eightfold and so on, are over by then.
	 */
	private static final int PERIODS_OF_BAD_HEALTH = 45;

	/** A roll call and a hand-over. */
	private static final int PERIODS_TO_SETTLE = 2;

	/** For so long a node that has just started may look for others. */
	private static final Duration SEARCH = Duration.ofSeconds(10);

	private static final Duration TICK = Duration.ofMillis(100);

	private final NodeMesh mesh;

	private final Outages outages;

	/** What the listener of each node found when it was last told. */
	private final Map<Node, List<String>> told = new HashMap<>();

	/** When each node that is on a smaller side has to have stopped. */
	private final Map<Node, Duration> deadlines = new HashMap<>();

	private int minimum = 1;

	/** The longest period since all was right: one that has begun is not shortened. */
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

	/** Lets the minimum follow the size of the mesh, as an operator would. */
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
				throw this.mesh.failure("Owners: there are some after the end of " + node);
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
			throw this.mesh.failure("Owners: the smaller side goes on: %s is one of %d, and it takes %d".formatted(node,
					size, this.minimum));
		}
	}

	/** Who is in bad health calls the roll, and gets better with each probe. */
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

	/** Otherwise it would own nothing for ten minutes. */
	private void restartTwin(Node node) {
		if (!owned(node, ANY).isEmpty()) {
			throw this.mesh.failure("Owners: another process has the URI of the owner " + node);
		}
		this.mesh.leave(node);
		this.mesh.comeBack(node, node.address());
	}

	private void goAndComeBack(Node node, SplittableRandom random) {
		Map<String, List<Node>> staying = KEYS.stream()
			.filter((key) -> !owners(ANY, key).contains(node))
			.collect(Collectors.toMap((key) -> key, (key) -> owners(ANY, key)));
		int how = random.nextInt(3);
		this.mesh.log("owners: " + node + " " + List.of("leaves", "is killed", "loses its power").get(how));
		List.<Consumer<Node>>of(this.mesh::leave, this.mesh::crash, this.mesh::vanish).get(how).accept(node);
		this.mesh.run(TICK);
		if (how == 0) {
			checkOneOwnerEach(ANY);
		}
		watchHandOver(staying);
		awaitOneOwnerEach();
		this.mesh.run(this.mesh.hasSeedBeside(node) ? Duration.ZERO : NodeMesh.upTo(100_000, random));
		this.mesh.log("owners: it comes back");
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
					throw this.mesh.failure("Owners: in a hand-over " + key + " belongs to " + owners);
				}
			}
		}
	}

	/** That it stops in time is seen at a glance. */
	private void cutOff(List<Node> owner, SplittableRandom random) {
		if (random.nextBoolean()) {
			this.outages.stutter(owner, random);
		}
		this.mesh.log("owners: " + owner + " is cut off");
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
		// Members without extensions may have missed a payload, and learn it any time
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
				throw this.mesh.failure("Owners: the listener does not know the share of " + node);
			}
		}
	}

	private void checkOneOwnerEach(String work) {
		for (String key : KEYS) {
			List<Node> owners = owners(work, key);
			if (owners.size() != 1) {
				throw this.mesh.failure("Owners: not one: %s of %s belongs to %s".formatted(key, work, owners));
			}
			for (Node node : this.mesh.living()) {
				if (!node.membership().owner(work, key).equals(Optional.of(owners.get(0).uri()))) {
					throw this.mesh.failure("Owners: not named: %s has %s of %s, and %s names %s, of %s".formatted(
							owners, key, work, node, node.membership().owner(work, key),
							node.membership().ownership(work).owners(key, 3)));
				}
			}
		}
	}

	private List<Node> owners(String work, String key) {
		return this.mesh.living().stream().filter((node) -> node.membership().ownership(work).isMine(key)).toList();
	}

}

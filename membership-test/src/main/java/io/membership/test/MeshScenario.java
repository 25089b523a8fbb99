package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.test.Step.Kind;

/**
 * A random sequence of faults in a {@link SimulatedMesh}, which checks its invariants
 * throughout and must converge afterwards. The text form is {@code
 * seed/size/step,step,…}.
 * <p>
 * The seed modulo 4 selects the extensions: none, all, all at every second member, or a
 * random subset at each member. If the seed modulo 8 is 4 or more, the members join
 * through a seed member and reap dead members quickly.
 *
 * @param seed the random seed of the simulation
 * @param size the number of members
 * @param steps the faults, in chronological order
 */
record MeshScenario(long seed, int size, List<Step> steps) implements Scenario {

	private static final int MOST_MEMBERS = 24;

	private static final int MOST_STEPS = 24;

	private static final int MOST_MILLIS = 60_000;

	private static final Duration SHORT_MEMORY = Duration.ofSeconds(15);

	private static final Duration RECOVERY = Duration.ofMinutes(3);

	/** Generates the scenario for a random seed. */
	static MeshScenario random(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		int size = random.nextInt(2, MOST_MEMBERS + 1);
		List<Step> steps = new ArrayList<>();
		int count = random.nextInt(1, MOST_STEPS + 1);
		Kind[] kinds = Kind.values();
		for (int i = 0; i < count; i++) {
			steps.add(new Step(random.nextLong(MOST_MILLIS), kinds[random.nextInt(kinds.length)],
					random.nextInt(1, size + 1), random.nextInt(10_000)));
		}
		steps.sort(Comparator.comparingLong(Step::atMillis));
		return new MeshScenario(seed, size, List.copyOf(steps));
	}

	static MeshScenario parse(String text) {
		String[] parts = text.split("/", -1);
		if (parts.length != 3) {
			throw new IllegalArgumentException("'" + text + "' is not of the form seed/size/step,step");
		}
		List<Step> steps = parts[2].isEmpty() ? List.of()
				: Arrays.stream(parts[2].split(",", -1)).map(Step::parse).toList();
		return new MeshScenario(Long.parseLong(parts[0]), Integer.parseInt(parts[1]), steps);
	}

	MeshScenario with(List<Step> otherSteps) {
		return new MeshScenario(this.seed, this.size, List.copyOf(otherSteps));
	}

	@Override
	public Scenario shrink(Predicate<Scenario> goesWrong) {
		return with(Shrinking.shrink(this.steps, (fewer) -> goesWrong.test(with(fewer))));
	}

	@Override
	public Duration run(Consumer<String> log) {
		SimulatedMeshBuilder builder = SimulatedMesh.builder()
			.size(this.size)
			.seed(this.seed)
			.replay((number) -> Swarm.replayCommand(this));
		for (int member = 1; member <= this.size; member++) {
			builder.options(member, options(member));
		}
		SimulatedMesh mesh = builder.build();
		if (this.steps.stream().anyMatch((step) -> isDeadly(step.kind()))) {
			mesh.allow(Invariant.NO_FALSE_DEATHS);
		}
		start(mesh);
		this.steps.stream()
			.filter(this::isFair)
			.forEach((step) -> mesh.after(Duration.ofMillis(step.atMillis()), (running) -> {
				log.accept(step.toString());
				step.happenTo(running);
			}));
		mesh.run(Duration.ofMillis(MOST_MILLIS));
		return recover(mesh);
	}

	private boolean isForgetful() {
		return Math.floorMod(this.seed, 8L) >= 4;
	}

	private void start(SimulatedMesh mesh) {
		if (isForgetful()) {
			mesh.startAll().runUntil(Conditions.allSeeAll()).within(RECOVERY);
		}
		else {
			mesh.startJoined();
		}
	}

	private MembershipOptions options(int member) {
		MembershipOptions.Builder options = MembershipOptions.builder().extensions(extensions(member));
		return (isForgetful() ? options.forgetAfter(SHORT_MEMORY) : options).build();
	}

	/** Returns the protocol extensions that a member uses. */
	private Set<MembershipExtension> extensions(int member) {
		return switch ((int) Math.floorMod(this.seed, 4L)) {
			case 0 -> Set.of();
			case 1 -> MembershipOptions.ALL_EXTENSIONS;
			case 2 -> (member % 2 == 0) ? MembershipOptions.ALL_EXTENSIONS : Set.of();
			default -> some(new SplittableRandom(this.seed + member));
		};
	}

	private static Set<MembershipExtension> some(SplittableRandom random) {
		Set<MembershipExtension> some = EnumSet.allOf(MembershipExtension.class);
		some.removeIf((extension) -> random.nextBoolean());
		return some;
	}

	/**
	 * Returns whether the cluster can still be expected to converge with this step.
	 * Without the {@code IDENTITY} extension, incarnations do not follow the clock. If
	 * such a member restarts while others still see it alive, they do not accept its
	 * changed payload.
	 */
	private boolean isFair(Step step) {
		return step.kind() != Kind.PAYLOAD || extensions(step.member()).contains(MembershipExtension.IDENTITY)
				|| this.steps.stream().noneMatch((other) -> other.member() == step.member() && isEnd(other.kind()));
	}

	private static boolean isEnd(Kind kind) {
		return kind == Kind.CRASH || kind == Kind.CRASH_HOST || kind == Kind.LEAVE;
	}

	/**
	 * Returns whether a fault of this kind can make healthy members declare each other
	 * dead.
	 */
	private static boolean isDeadly(Kind kind) {
		return switch (kind) {
			case LOSS, FREEZE, SLOW, DRIFT, LATENCY, REORDERING, CUT, ISLAND -> true;
			default -> false;
		};
	}

	private Duration recover(SimulatedMesh mesh) {
		mesh.network().heal().everywhere(Link.LAN);
		for (int member = 1; member <= this.size; member++) {
			mesh.clock(member).setDrift(0);
			if (mesh.isRunning(member)) {
				mesh.slow(member, Duration.ZERO).thaw(member);
			}
			else {
				mesh.restart(member);
			}
		}
		return mesh.runUntil(Conditions.both(Conditions.allSeeAll(), Conditions.viewsAreEqual()))
			.within(RECOVERY)
			.took();
	}

	@Override
	public String toString() {
		return this.seed + "/" + this.size + "/"
				+ this.steps.stream().map(Step::toString).collect(Collectors.joining(","));
	}

}

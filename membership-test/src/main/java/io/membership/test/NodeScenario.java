package io.membership.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.MembershipPreset;

/**
 * A random sequence of faults, injected into complete nodes on a {@link VirtualNetwork}.
 * Afterwards, the cluster must {@linkplain Agreement converge} in time and its traffic
 * must return to the idle level. The {@link Promise checkers} verify the guarantees of
 * individual features. The text form is {@code
 * nodes/seed/size/setting,setting/fault,fault,…}.
 *
 * @param seed the random seed of the network
 * @param size the initial number of members
 * @param settings the deviations from the default configuration
 * @param troubles the faults, in order of injection
 */
record NodeScenario(long seed, int size, List<Setting> settings, List<Trouble> troubles) implements Scenario {

	static final String PREFIX = "nodes/";

	private static final int MOST_MEMBERS = 200;

	private static final int MOST_TROUBLES = 8;

	/**
	 * The cost of a scenario grows with the square of its size, so most scenarios stay
	 * within this size.
	 */
	private static final int MOST_MEMBERS_IF_SMALL = 30;

	private static final int ONE_LARGE_IN = 25;

	private static final int MOST_TROUBLES_IF_LARGE = 3;

	private static final int MOST_MILLIS = 10_000;

	/** The maximum backoff between attempts to contact seeds that do not respond. */
	private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	/**
	 * The factor by which the suspect timeout is extended if only one member suspects.
	 */
	private static final int LONGEST_SUSPICION = 6;

	/**
	 * These faults are chosen more often than others, because they are the hardest test
	 * of accuracy.
	 */
	private static final List<Trouble.Kind> MIDDLEBOX_FAULTS = List.of(Trouble.Kind.REJECT,
			Trouble.Kind.REJECT_AND_RESET, Trouble.Kind.PROXY, Trouble.Kind.PROXY_UDP_DROPPED,
			Trouble.Kind.PROXY_UDP_REJECTED);

	/** Generates the scenario for a random seed. Most scenarios are small. */
	static NodeScenario random(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		boolean isLarge = random.nextInt(ONE_LARGE_IN) == 0;
		int size = isLarge ? logUniform(MOST_MEMBERS_IF_SMALL, MOST_MEMBERS, random)
				: logUniform(2, MOST_MEMBERS_IF_SMALL, random);
		Set<Setting> settings = EnumSet.noneOf(Setting.class);
		draw(random, settings, 6, Setting.WAN, Setting.LOCAL);
		draw(random, settings, 6, Setting.HALF, Setting.SOME, Setting.TARANTOOL);
		draw(random, settings, 4, Setting.GCM, Setting.CBC);
		draw(random, settings, 4, Setting.NAMED, Setting.LOOKED_UP);
		draw(random, settings, 8, Setting.TIGHT, Setting.CROWDED);
		draw(random, settings, 3, Setting.FORGETFUL);
		draw(random, settings, 8, Setting.RESTRICTED);
		List<Trouble> troubles = new ArrayList<>();
		int count = random.nextInt(1, (isLarge ? MOST_TROUBLES_IF_LARGE : MOST_TROUBLES) + 1);
		for (int i = 0; i < count; i++) {
			List<Trouble.Kind> kinds = (random.nextInt(5) == 0) ? MIDDLEBOX_FAULTS : List.of(Trouble.Kind.values());
			troubles.add(new Trouble(kinds.get(random.nextInt(kinds.size())), random.nextInt(100_000),
					random.nextBoolean() ? random.nextInt(MOST_MILLIS) : 0));
		}
		draw(random, settings, 4, Setting.LIFELINES, Setting.LIFELINES, Setting.LIFELINES);
		draw(random, settings, 4, Setting.EVENTS, Setting.EVENTS, Setting.EVENTS);
		draw(random, settings, 4, Setting.OWNERS, Setting.OWNERS, Setting.OWNERS);
		draw(random, settings, 4, Setting.ONE_SEED);
		draw(random, settings, 3, Setting.ONE_BY_ONE);
		draw(random, settings, 3, Setting.SHARED_HOSTS);
		return new NodeScenario(seed, size, List.copyOf(settings), List.copyOf(troubles));
	}

	private static int logUniform(int least, int most, SplittableRandom random) {
		return (int) Math.round(least * Math.pow((double) most / least, random.nextDouble()));
	}

	/**
	 * Adds one of the mutually exclusive settings, or none. Each is chosen with a
	 * probability of 1 in {@code of}.
	 */
	private static void draw(SplittableRandom random, Set<Setting> settings, int of, Setting... alternatives) {
		int drawn = random.nextInt(of);
		if (drawn < alternatives.length) {
			settings.add(alternatives[drawn]);
		}
	}

	static NodeScenario parse(String text) {
		String[] parts = text.split("/", -1);
		if (parts.length != 5 || !text.startsWith(PREFIX)) {
			throw new IllegalArgumentException(
					"'" + text + "' is not of the form " + PREFIX + "seed/size/setting,setting/fault,fault");
		}
		return new NodeScenario(Long.parseLong(parts[1]), Integer.parseInt(parts[2]),
				list(parts[3], (setting) -> Setting.valueOf(setting.toUpperCase(Locale.ROOT))),
				list(parts[4], Trouble::parse));
	}

	private static <T> List<T> list(String text, Function<String, T> parse) {
		return text.isEmpty() ? List.of() : Arrays.stream(text.split(",", -1)).map(parse).toList();
	}

	boolean has(Setting setting) {
		return this.settings.contains(setting);
	}

	/** Returns the options of a process, given its position in the start order. */
	MembershipOptions options(int number) {
		MembershipOptions preset = (has(Setting.WAN) ? MembershipPreset.WAN
				: has(Setting.LOCAL) ? MembershipPreset.LOCAL : MembershipPreset.LAN)
			.options();
		MembershipOptions.Builder options = preset.toBuilder()
			.extensions(extensions(number))
			.lifelines(has(Setting.LIFELINES));
		if (has(Setting.FORGETFUL)) {
			options.forgetAfter(Duration.ofSeconds(20));
		}
		if (has(Setting.TIGHT) || has(Setting.CROWDED)) {
			options.maxMembers(Math.max(2, this.size + (has(Setting.TIGHT) ? 2 : -2)));
		}
		return options.build();
	}

	/** Returns the options of a member that acts as a Tarantool node. */
	MembershipOptions tarantoolOptions(int number) {
		return options(number).toBuilder()
			.extensions(Set.of())
			.lifelines(false)
			.suspectTimeout(TarantoolPromise.SUSPECT_TIMEOUT)
			.build();
	}

	private Set<MembershipExtension> extensions(int number) {
		if (has(Setting.HALF) && number % 2 == 1) {
			return Set.of();
		}
		Set<MembershipExtension> extensions = EnumSet.allOf(MembershipExtension.class);
		if (has(Setting.SOME)) {
			SplittableRandom random = new SplittableRandom(this.seed + number);
			extensions.removeIf((extension) -> random.nextInt(4) == 0);
		}
		return extensions;
	}

	/** Removes faults, then settings, and then reduces the cluster size. */
	@Override
	public Scenario shrink(Predicate<Scenario> goesWrong) {
		List<Trouble> fewerTroubles = Shrinking.shrink(this.troubles,
				(fewer) -> goesWrong.test(new NodeScenario(this.seed, this.size, this.settings, fewer)));
		List<Setting> fewerSettings = Shrinking.shrink(this.settings,
				(fewer) -> goesWrong.test(new NodeScenario(this.seed, this.size, fewer, fewerTroubles)));
		return Stream.of(2, 3, 4, 6, 10, 20, 50, 100)
			.filter((smaller) -> smaller < this.size)
			.map((smaller) -> new NodeScenario(this.seed, smaller, fewerSettings, fewerTroubles))
			.filter(goesWrong)
			.findFirst()
			.orElseGet(() -> new NodeScenario(this.seed, this.size, fewerSettings, fewerTroubles));
	}

	@Override
	public Duration run(Consumer<String> log) {
		try (NodeMesh mesh = new NodeMesh(this, log)) {
			List<Duration> times = new ArrayList<>();
			for (Trouble trouble : this.troubles) {
				trouble.happenTo(mesh);
				if (has(Setting.ONE_BY_ONE)) {
					mesh.run(Duration.ofMillis(trouble.pauseMillis()));
					times.add(recover(mesh, trouble.seed()));
				}
			}
			return times.stream().max(Duration::compareTo).orElseGet(() -> recover(mesh, this.seed));
		}
	}

	private static Duration recover(NodeMesh mesh, long seed) {
		mesh.recover();
		Duration took = mesh.recovery().awaitAllRight();
		mesh.promises().forEach((promise) -> promise.examine(new SplittableRandom(seed)));
		mesh.promises().forEach(Promise::glance);
		return took;
	}

	/**
	 * Returns the time that the cluster is given to converge. It is the sum of the
	 * maximum seed backoff, the longest suspicion timeout, and a number of gossip rounds
	 * that is logarithmic in the cluster size.
	 * @param options the slowest options in use
	 * @param members the number of known members, including dead members
	 */
	static Duration patience(MembershipOptions options, int members) {
		double size = Math.max(2, members);
		double scaling = options.suspicionScaling() ? Math.max(1, Math.log10(size)) : 1;
		double seconds = seconds(LONGEST_PAUSE) + LONGEST_SUSPICION * scaling * seconds(options.suspectTimeout())
				+ 3 * Math.log(size) / Math.log(2) * seconds(options.protocolPeriod());
		return Duration.ofMillis(Math.round(1000 * seconds));
	}

	private static double seconds(Duration duration) {
		return duration.toNanos() / 1e9;
	}

	@Override
	public String toString() {
		return PREFIX + this.seed + "/" + this.size + "/"
				+ this.settings.stream()
					.map((setting) -> setting.name().toLowerCase(Locale.ROOT))
					.collect(Collectors.joining(","))
				+ "/" + this.troubles.stream().map(Trouble::toString).collect(Collectors.joining(","));
	}

}

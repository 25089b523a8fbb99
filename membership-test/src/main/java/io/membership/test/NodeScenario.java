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
 * A random sequence of troubles of whole nodes on a {@link VirtualNetwork}, after which
 * all must be right in time: each member that lives sees all others that live, with their
 * payload and their highest incarnation, and nobody else; the traffic is idle again; and
 * each {@link Promise} holds. Its text is
 * {@code nodes/seed/size/setting,setting/trouble,trouble,…}.
 *
 * @param seed the seed of the network
 * @param size how many members begin
 * @param settings how they are set up
 * @param troubles what happens to them, in order
 */
record NodeScenario(long seed, int size, List<Setting> settings, List<Trouble> troubles) implements Scenario {

	static final String PREFIX = "nodes/";

	private static final int MOST_MEMBERS = 200;

	private static final int MOST_TROUBLES = 8;

	/** The cost of a scenario grows with the square of its size, so few are larger. */
	private static final int MOST_MEMBERS_IF_SMALL = 30;

	private static final int ONE_LARGE_IN = 25;

	private static final int MOST_TROUBLES_IF_LARGE = 3;

	private static final int MOST_MILLIS = 10_000;

	/** The longest pause between two greetings of seeds that do not answer. */
	private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	/** How much longer than the option a suspect with a single accuser has to refute. */
	private static final int LONGEST_SUSPICION = 6;

	/** These faults are drawn more often than others, since they test accuracy most. */
	private static final List<Trouble.Kind> MIDDLEBOX_FAULTS = List.of(Trouble.Kind.REJECT,
			Trouble.Kind.REJECT_AND_RESET, Trouble.Kind.PROXY, Trouble.Kind.PROXY_UDP_DROPPED,
			Trouble.Kind.PROXY_UDP_REJECTED);

	/** Returns the scenario that belongs to a seed: mostly a small one. */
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
	 * Takes one of some settings that exclude each other, each in one of so many cases.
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
					"'" + text + "' is not of the form " + PREFIX + "seed/size/setting,setting/trouble,trouble");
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

	/** Returns the options of the process that is started after so many others. */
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

	/** Leaves out troubles, then settings, then members. */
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
	 * Returns how long it may take until all is right: somebody who is alone greets after
	 * the longest pause, then whoever is gone is suspected for as long as a single
	 * accuser has to wait, and then the news reaches all, which takes rounds in
	 * proportion to the logarithm of the mesh's size.
	 * @param options the slowest options in use
	 * @param members how many members are known, the dead included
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

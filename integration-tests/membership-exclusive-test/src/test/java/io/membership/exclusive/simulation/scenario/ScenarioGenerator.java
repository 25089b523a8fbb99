package io.membership.exclusive.simulation.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

import io.membership.exclusive.simulation.scenario.FaultKind.Target;

/**
 * Turns a seed into a scenario. Random faults rarely meet in the order that a race needs,
 * so most styles aim at one kind of situation. Consecutive seeds take the styles in turn.
 * A change of this class changes what each seed means.
 */
public final class ScenarioGenerator {

	/** All instances have started and acquired their locks by then. */
	private static final long FIRST_MILLIS = 20_000;

	private static final long LEASE_MILLIS = 15_000;

	/** The holder in a race has failed by then, but its lease has not ended. */
	private static final long SUCCESSOR_MILLIS = 39_000;

	private static final List<Style> STYLES = List.of(Style.MIX, Style.TAKEOVER, Style.RACE, Style.DEPLOYMENT,
			Style.MIX, Style.OUTAGE, Style.RACE, Style.TAKEOVER, Style.MIX, Style.BROKEN_CONNECTIONS, Style.MIX,
			Style.TAKEOVER, Style.RACE, Style.DEPLOYMENT, Style.MIX, Style.OUTAGE, Style.RACE, Style.TAKEOVER,
			Style.LOST_COMMITS, Style.RETRIES);

	private final SplittableRandom random;

	private final List<JobKind> jobs = new ArrayList<>();

	private final List<Setting> settings = new ArrayList<>();

	private final List<Fault> faults = new ArrayList<>();

	private int instances;

	private ScenarioGenerator(long seed) {
		this.random = new SplittableRandom(seed);
	}

	public static Scenario generate(long seed) {
		ScenarioGenerator generator = new ScenarioGenerator(seed);
		generator.chooseApplication();
		switch (STYLES.get(Math.floorMod(seed, STYLES.size()))) {
			case MIX -> generator.addMix(4, 25);
			case TAKEOVER -> generator.addTakeover();
			case RACE -> generator.addRace();
			case RETRIES -> generator.addRetries();
			case OUTAGE -> generator.addOutage();
			case BROKEN_CONNECTIONS -> generator.addBrokenConnections();
			case DEPLOYMENT -> generator.addDeployment();
			case LOST_COMMITS -> generator.addLostCommits();
		}
		return new Scenario(seed, generator.instances, generator.jobs, generator.settings, generator.faults);
	}

	private void chooseApplication() {
		this.instances = pick(2, 3, 3);
		if (isChosen(10)) {
			this.jobs.addAll(List.of(JobKind.values()));
		}
		for (int i = this.random.nextInt(1, 8); i > 0; i--) {
			this.jobs.add(pick(JobKind.values()));
		}
		maybeSet(Setting.ONE_THREAD, 30);
		maybeSet(Setting.NO_CLUSTER, 40);
		maybeSet(Setting.NO_HISTORY, 15);
		maybeSet(Setting.SHORT_HISTORY, 30);
		maybeSet(Setting.PREEMPTION, 25);
	}

	/** Uses only some kinds of fault, so that these meet each other often. */
	private void addMix(int min, int bound) {
		FaultKind[] possible = Stream.of(FaultKind.values())
			.filter((kind) -> kind.target() != Target.DEPLOYMENT && kind != FaultKind.LOST_COMMITS)
			.toArray(FaultKind[]::new);
		FaultKind[] kinds = Stream.generate(() -> pick(possible))
			.limit(this.random.nextInt(1, 5))
			.toArray(FaultKind[]::new);
		int sharedPercent = pick(0, 50, 100);
		for (int i = this.random.nextInt(min, bound); i > 0; i--) {
			FaultKind kind = pick(kinds);
			boolean isShared = kind.target() == Target.SERVER
					|| (kind.target() == Target.CONNECTIONS && isChosen(sharedPercent));
			long from = FIRST_MILLIS + this.random.nextLong(90_000);
			long duration = this.random.nextLong(200, pick(3000, 20_000, 40_000));
			Point point = (isShared && kind != FaultKind.BROKEN_CONNECTION) ? Point.ANYWHERE : pointFor(kind);
			this.faults.add((point != Point.ANYWHERE) ? Fault.at(point, kind, from, duration)
					: Fault.on(isShared ? Fault.ALL : node(), kind, from, duration, sizeOf(kind)));
		}
	}

	private long sizeOf(FaultKind kind) {
		return switch (kind) {
			case SLOW, SLOW_WRITES -> pick(100, 500, 900, 1400, 2000, 2900, 4500);
			case LOST_ANSWERS -> pick(5, 20, 50);
			case HOST_CLOCK, DATABASE_CLOCK -> this.random.nextLong(-12_000, 12_000);
			default -> 0;
		};
	}

	private Point pointFor(FaultKind kind) {
		return switch (kind) {
			case HANG -> Point.RUN_BEGINS;
			case BROKEN_CONNECTION ->
				pick(Point.AFTER_ACQUISITION, Point.BEFORE_RUN_START, Point.AFTER_RUN_START, Point.BEFORE_FENCE,
						Point.AFTER_FENCE, Point.AFTER_COMMIT, Point.AFTER_COMMIT, Point.BEFORE_RUN_END);
			case KILL, LOST_HOST, SHUTDOWN, PAUSE, RESET, BLACK_HOLE ->
				isChosen(30) ? Point.ANYWHERE : pick(Point.values());
			default -> Point.ANYWHERE;
		};
	}

	/** One fault, whose takeover is timed, often with a slow database. */
	private void addTakeover() {
		FaultKind kind = pick(FaultKind.KILL, FaultKind.KILL, FaultKind.LOST_HOST, FaultKind.PAUSE, FaultKind.SHUTDOWN,
				FaultKind.SHUTDOWN, FaultKind.RESET, FaultKind.BLACK_HOLE, FaultKind.BLOCKED_SCHEDULER,
				FaultKind.EMPTY_POOL, FaultKind.HANG);
		long duration = 60_000;
		if (isChosen(40)) {
			kind = pick(FaultKind.KILL, FaultKind.LOST_HOST, FaultKind.PAUSE, FaultKind.SHUTDOWN);
			duration = 80_000;
			this.faults.add(Fault.on(Fault.ALL, pick(FaultKind.SLOW, FaultKind.SLOW_WRITES), FIRST_MILLIS, 120_000,
					pick(100, 300, 500, 700, 900, 1000, 2000)));
		}
		else if (kind == FaultKind.HANG) {
			duration = 80_000;
		}
		Point point = (kind != FaultKind.HANG && isChosen(50)) ? Point.RUN_BEGINS : pointFor(kind);
		long from = this.random.nextLong(40_000, 50_000);
		this.faults.add((point != Point.ANYWHERE) ? Fault.at(point, kind, from, duration)
				: Fault.on(node(), kind, from, duration, 0));
	}

	/**
	 * The holder of one lock fails in a run, and its successor is paused in the middle of
	 * the takeover. Each step of the takeover has its own risk.
	 */
	private void addRace() {
		this.instances = 2;
		this.jobs.clear();
		long longPause = LEASE_MILLIS + this.random.nextLong(200, 3000);
		switch (this.random.nextInt(4)) {
			case 0 -> {
				// The holder renews after its session was found expired
				this.jobs.add(pick(JobKind.values()));
				failHolder(FaultKind.PAUSE, Point.RUN_BEGINS, longPause);
				pauseSuccessor(Point.BEFORE_SESSION_END, 9000);
			}
			case 1 -> {
				// The holder commits and ends after its successor has read the job's
				// state
				this.jobs.add(pick(JobKind.RARE, JobKind.RESUMABLE, JobKind.PER_RUN));
				maybeSet(Setting.NO_HISTORY, 50);
				failHolder(FaultKind.PAUSE, Point.BEFORE_FENCE, longPause);
				pauseSuccessor(Point.BEFORE_ACQUISITION, 9000);
				this.faults.add(Fault.at(Point.AFTER_COMMIT, FaultKind.KILL, SUCCESSOR_MILLIS, 20_000));
			}
			case 2 -> {
				// The scheduler calls the job before the successor has loaded its state.
				// A
				// call waits only 5 s for the connection.
				this.jobs.add(pick(JobKind.CRON, JobKind.CALLED, JobKind.DELAY));
				failHolder(FaultKind.LOST_HOST, Point.BEFORE_FENCE, 30_000);
				pauseSuccessor(Point.BEFORE_ORPHAN_END, 4900);
			}
			default -> {
				this.jobs.add(pick(JobKind.values()));
				failHolder(
						pick(FaultKind.PAUSE, FaultKind.BLACK_HOLE, FaultKind.KILL), pick(Point.BEFORE_RUN_START,
								Point.BEFORE_FENCE, Point.AFTER_FENCE, Point.AFTER_COMMIT, Point.BEFORE_RUN_END),
						longPause);
				pauseSuccessor(pick(Point.BEFORE_SESSION_END, Point.BEFORE_ACQUISITION, Point.AFTER_ACQUISITION,
						Point.BEFORE_ORPHAN_END), 9000);
			}
		}
	}

	private void failHolder(FaultKind kind, Point point, long duration) {
		this.faults.add(Fault.at(point, kind, this.random.nextLong(25_000, 29_000), duration));
	}

	private void pauseSuccessor(Point point, long maxMillis) {
		this.faults.add(Fault.at(point, FaultKind.PAUSE, SUCCESSOR_MILLIS, this.random.nextLong(4000, maxMillis)));
	}

	/** Each attempt at one trigger time is interrupted, until the retries are used up. */
	private void addRetries() {
		this.jobs.clear();
		this.jobs.add(pick(JobKind.RESUMABLE, JobKind.STOPPABLE, pick(JobKind.values())));
		for (int i = this.random.nextInt(2, 5); i > 0; i--) {
			this.faults.add(Fault.at(pick(Point.RUN_BEGINS, Point.RUN_BEGINS, Point.AFTER_COMMIT),
					pick(FaultKind.SHUTDOWN, FaultKind.SHUTDOWN, FaultKind.KILL), 29_000, 1000));
		}
	}

	/** All instances lose the database, and one gets it back later than the others. */
	private void addOutage() {
		long from = this.random.nextLong(45_000, 55_000);
		long duration = this.random.nextLong(3000, 25_000);
		FaultKind kind = pick(FaultKind.RESET, FaultKind.RESET, FaultKind.BLACK_HOLE);
		// In a cluster, an idle holder announces its outage, and is not waited for
		maybeSet(Setting.NO_CLUSTER, 50);
		if (isChosen(60)) {
			this.faults.add(Fault.on(Fault.ALL, pick(FaultKind.SLOW, FaultKind.SLOW_WRITES, FaultKind.SLOW_WRITES),
					FIRST_MILLIS, 90_000, pick(500, 1000, 1400, 1700, 1700)));
		}
		this.faults.add(Fault.on(Fault.ALL, kind, from, duration, 0));
		this.faults.add(Fault.on(node(), kind, from, duration + this.random.nextLong(5000, 30_000), 0));
	}

	/** Single statements fail. With one instance, no handover hides the consequences. */
	private void addBrokenConnections() {
		this.instances = pick(1, 1, 2);
		for (int i = this.random.nextInt(3, 9); i > 0; i--) {
			this.faults.add(Fault.at(pointFor(FaultKind.BROKEN_CONNECTION), FaultKind.BROKEN_CONNECTION,
					FIRST_MILLIS + this.random.nextLong(60_000), 0));
		}
	}

	private void addDeployment() {
		this.jobs.add(JobKind.DEPLOYED);
		FaultKind kind = pick(FaultKind.RENAME, FaultKind.RESCHEDULE, FaultKind.UPGRADE);
		long from = FIRST_MILLIS + this.random.nextLong(20_000);
		this.faults.add(Fault.on(Fault.ALL, kind, from, this.random.nextLong(1000, 15_000), 0));
		if (kind == FaultKind.UPGRADE) {
			this.settings.add(Setting.BEGINS_WITH_RELEASE);
			this.faults
				.add(Fault.on(Fault.ALL, FaultKind.ROLLBACK, from + 60_000, this.random.nextLong(1000, 15_000), 0));
		}
		if (isChosen(50)) {
			addMix(1, 6);
		}
	}

	private void addLostCommits() {
		this.faults.add(Fault.on(Fault.ALL, FaultKind.LOST_COMMITS, this.random.nextLong(30_000, 50_000),
				this.random.nextLong(500, 12_000), 0));
	}

	private void maybeSet(Setting setting, int percent) {
		if (isChosen(percent)) {
			this.settings.add(setting);
		}
	}

	private boolean isChosen(int percent) {
		return this.random.nextInt(100) < percent;
	}

	private int node() {
		return this.random.nextInt(this.instances);
	}

	@SafeVarargs
	private <T> T pick(T... values) {
		return values[this.random.nextInt(values.length)];
	}

	private enum Style {

		MIX, TAKEOVER, RACE, RETRIES, OUTAGE, BROKEN_CONNECTIONS, DEPLOYMENT, LOST_COMMITS

	}

}

package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleFunction;

import io.membership.test.Conditions;
import io.membership.test.Invariant;
import io.membership.test.SimulatedMesh;

import static io.membership.MemberStatus.DEAD;

/**
 * Measures dissemination in a very large cluster, and the time and memory needed to
 * simulate it.
 * <p>
 * Idle traffic, time and memory are measured in a separate converged cluster of the same
 * size. That cluster runs for 120 s: each member announces itself, the cluster idles for
 * 30 s, a payload changes, and a host crashes. Higher loss rates are simulated only with
 * up to 1,000 members. At 30% loss, suspicions are gossiped continuously, so simulating
 * 10,000 members for 20 s takes more than five minutes.
 */
final class LargeMesh implements Experiment {

	private static final Duration IDLE = Duration.ofSeconds(30);

	/** The time in which every member announces itself once. */
	private static final Duration INTRODUCTIONS = Duration.ofSeconds(20);

	private static final Duration ALL = Duration.ofMinutes(2);

	private static final List<Double> LOSSES = List.of(0.0, 0.1);

	/** The number of members that join during one round of measurements. */
	private static final int NEWCOMERS = 3;

	private static final String PRELOADED = "preloaded";

	private static final String JOINING = "joining";

	private static final String PAYLOAD = "payload";

	private static final String CRASH = "crash";

	private static final String JOIN = "join";

	private static final String WALL = "wall";

	private static final String MEMORY = "memory";

	@Override
	public String id() {
		return "large-mesh";
	}

	@Override
	public String title() {
		return "A large cluster";
	}

	@Override
	public boolean measuresTheMachine() {
		return true;
	}

	private static int preloaded(Scale scale) {
		return scale.pick(1000, 10_000);
	}

	private static int joining(Scale scale) {
		return scale.pick(200, 1000);
	}

	@Override
	public List<Job> jobs(Scale scale) {
		List<Job> jobs = new ArrayList<>();
		jobs.add(new Job(PRELOADED, 1, (seed, recorder) -> measurePreloaded(preloaded(scale), seed, recorder)));
		for (double loss : LOSSES) {
			jobs.add(new Job(news(loss), 1,
					(seed, recorder) -> new News(EngineSetting.ALL, preloaded(scale), NEWCOMERS, loss, seed, recorder)
						.measureAll()));
		}
		jobs.add(new Job(JOINING, 1, (seed, recorder) -> measureJoin(joining(scale), seed, recorder)));
		return jobs;
	}

	private static String news(double loss) {
		return "news/" + loss;
	}

	private static SimulatedMesh mesh(int size, long seed) {
		return SimulatedMesh.builder()
			.size(size)
			.seed(seed)
			.options(EngineSetting.ALL.options())
			.build()
			.allow(Invariant.NO_FALSE_DEATHS);
	}

	private static void measurePreloaded(int size, long seed, Job.Recorder recorder) {
		long before = usedBytes();
		long begin = System.nanoTime();
		SimulatedMesh mesh = mesh(size, seed).startJoined();
		Duration joined = mesh.elapsed();
		mesh.run(INTRODUCTIONS);
		News.recordTraffic(mesh.run(IDLE).traffic(), IDLE, size, recorder);
		Duration changed = mesh.elapsed();
		mesh.setPayload(7, "version", "2");
		recorder.add(PAYLOAD, Measuring.until(mesh, Conditions.everyoneSeesPayload(7, "version", "2"), IDLE));
		mesh.run(IDLE.minus(mesh.elapsed().minus(changed)));
		Crash.HOST.happenTo(mesh, 8);
		recorder.add(CRASH, Measuring.until(mesh, Conditions.everyoneSees(8, DEAD), IDLE));
		mesh.run(ALL.minus(mesh.elapsed().minus(joined)));
		recorder.add(WALL, (System.nanoTime() - begin) / 1e9);
		recorder.count(MEMORY, usedBytes() - before);
		recorder.count("members", mesh.size());
	}

	private static void measureJoin(int size, long seed, Job.Recorder recorder) {
		long begin = System.nanoTime();
		recorder.add(JOIN,
				Measuring.until(mesh(size, seed).startAll(), Conditions.allSeeAll(), Duration.ofMinutes(10)));
		recorder.add(WALL, (System.nanoTime() - begin) / 1e9);
		recorder.count("members", size);
	}

	@SuppressWarnings("ExplicitGC")
	private static long usedBytes() {
		System.gc();
		Runtime runtime = Runtime.getRuntime();
		return runtime.totalMemory() - runtime.freeMemory();
	}

	@Override
	public void write(Results results, Scale scale, Section section) {
		section.paragraph(
				"The table shows the seconds until an update reaches all %s members, and the bytes sent per member and second."
					.formatted(Numbers.count(preloaded(scale))));
		section.goals(Goal.atMost(
				"Idle at most 200 bytes per member and second, N = " + Numbers.count(preloaded(scale)) + ", all on",
				200, results.sample(PRELOADED, News.BYTES).mean(), "bytes"));
		List<String> header = new ArrayList<>(List.of(""));
		LOSSES.forEach((loss) -> header.add("loss " + Numbers.percent(loss)));
		List<List<String>> rows = new ArrayList<>();
		News.ALL.forEach(
				(news) -> rows.add(row(news, (loss) -> Numbers.seconds(results.sample(news(loss), news).median()))));
		rows.add(row("bytes meanwhile", (loss) -> Numbers.count(results.sample(news(loss), News.BYTES).mean())));
		section.table(header, rows);
		section.paragraph("When " + Numbers.count(joining(scale))
				+ " members start within one second with a single seed, the cluster converges after "
				+ Numbers.seconds(results.sample(JOINING, JOIN).mean()) + " s.");
	}

	private static List<String> row(String what, DoubleFunction<String> cell) {
		List<String> row = new ArrayList<>(List.of(what));
		LOSSES.forEach((loss) -> row.add(cell.apply(loss)));
		return row;
	}

	@Override
	public void writeAboutTheMachine(Results results, Section section) {
		if (results.isEmpty()) {
			return;
		}
		double size = results.sample(PRELOADED, "members").mean();
		double wall = results.sample(PRELOADED, WALL).mean();
		double memory = results.sample(PRELOADED, MEMORY).mean();
		double joinWall = results.sample(JOINING, WALL).mean();
		double speed = results.sample(JOINING, JOIN).mean() / joinWall;
		String members = Numbers.count(size) + " members that know each other, " + ALL.toSeconds() + " s: ";
		section.goals(Goal.atMost(members + "at most 15 minutes", 15 * 60, wall, "s"),
				Goal.atMost(members + "at most 16 GB", 16, memory / 1e9, "GB after a collection"),
				Goal.atMost(members + "at most 40 bytes per view entry", 40, memory / size / size, "bytes"),
				new Goal(
						"Join of " + Numbers.count(results.sample(JOINING, "members").mean())
								+ " faster than real time",
						Numbers.count(joinWall) + " s, " + Numbers.count(speed) + " times as fast as real time",
						speed > 1));
	}

}

package io.membership.test.report;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.test.Condition;
import io.membership.test.Conditions;
import io.membership.test.Invariant;
import io.membership.test.Link;
import io.membership.test.SimulatedMesh;
import io.membership.test.Traffic;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;

/**
 * Measures the dissemination time and traffic of joins, payload changes, leaves and
 * crashes in one cluster. Each change is made after the previous one has reached all
 * members.
 */
final class DisseminationMeasurement {

	static final String JOIN = "join";

	static final String PAYLOAD = "payload change";

	static final String LEAVE = "leave";

	static final String PROCESS = "crash, refused";

	static final String HOST = "crash, silent";

	static final List<String> ALL = List.of(JOIN, PAYLOAD, LEAVE, PROCESS, HOST);

	static final String BYTES = "bytes";

	static final String PACKETS = "datagrams";

	static final String RUMORS = "rumors";

	/** An update that takes longer than this counts as never delivered. */
	static final Duration LIMIT = Duration.ofMinutes(1);

	private static final Duration PAUSE = Duration.ofSeconds(2);

	private final SplittableRandom random;

	private final SimulatedMesh cluster;

	private final SimulationJob.Recorder recorder;

	private final int initialSize;

	private int lastNewcomer;

	private int changes;

	/** Starts a converged cluster. */
	DisseminationMeasurement(EngineConfiguration setting, int size, int newcomers, double loss, long seed,
			SimulationJob.Recorder recorder) {
		this.random = new SplittableRandom(seed);
		this.recorder = recorder;
		this.initialSize = size;
		this.lastNewcomer = size;
		this.cluster = SimulatedMesh.builder()
			.size(size)
			.newcomers(newcomers)
			.seed(seed)
			.options(withRoomFor(size + newcomers, setting.options()))
			.network(Link.LAN.withLoss(loss))
			.build()
			.allow(Invariant.NO_FALSE_DEATHS)
			.startJoined();
		this.cluster.run(Duration.ofSeconds(20));
	}

	private static MembershipOptions withRoomFor(int members, MembershipOptions options) {
		return options.toBuilder().maxMembers(Math.max(members, options.maxMembers())).build();
	}

	/**
	 * Measures every type of change. Three members stop and three new members join, so
	 * the size stays the same.
	 */
	void measureAll() {
		Duration start = this.cluster.elapsed();
		Traffic before = this.cluster.traffic();
		join();
		payload();
		crash(PROCESS, CrashType.PROCESS);
		join();
		crash(HOST, CrashType.HOST);
		join();
		leave(randomInitialMember());
		recordTraffic(this.cluster.traffic().since(before), this.cluster.elapsed().minus(start));
	}

	/** Measures one payload change and one graceful leave. */
	void measurePayloadAndLeave() {
		payload();
		leave(randomInitialMember());
	}

	private void join() {
		int joining = ++this.lastNewcomer;
		List<Integer> seeds = MeasurementSupport.sample(3, MeasurementSupport.running(this.cluster), this.random);
		this.cluster.start(joining, seeds.get(0), seeds.get(1), seeds.get(2));
		int members = MeasurementSupport.running(this.cluster).size();
		record(JOIN, Conditions.both(Conditions.everyoneSees(joining, ALIVE), knowsAll(joining, members)));
	}

	private static Condition knowsAll(int joining, int members) {
		return new Condition() {

			@Override
			public boolean holds(SimulatedMesh cluster) {
				return cluster.views().known(joining) >= members;
			}

			@Override
			public boolean dependsOnViewsOnly() {
				return true;
			}

		};
	}

	private void payload() {
		int changing = randomInitialMember();
		String value = "change " + ++this.changes;
		this.cluster.setPayload(changing, "version", value);
		record(PAYLOAD, Conditions.everyoneSeesPayload(changing, "version", value));
	}

	private void crash(String metric, CrashType crash) {
		int crashing = randomInitialMember();
		crash.applyTo(this.cluster, crashing);
		recordStop(metric, crashing, DEAD);
	}

	private void leave(int leaving) {
		this.cluster.leave(leaving);
		recordStop(LEAVE, leaving, LEFT);
	}

	private void recordStop(String metric, int stopped, MemberStatus status) {
		record(metric, Conditions.everyoneSees(stopped, status));
		MeasurementSupport.removeEverywhere(this.cluster, stopped);
	}

	/**
	 * Returns a random running member that has been in the cluster from the start.
	 * Members that joined later are excluded, because other members do not begin to probe
	 * a new member immediately.
	 */
	private int randomInitialMember() {
		List<Integer> candidates = MeasurementSupport.running(this.cluster)
			.stream()
			.filter((member) -> member <= this.initialSize)
			.toList();
		return MeasurementSupport.sample(1, candidates, this.random).get(0);
	}

	private void record(String metric, Condition condition) {
		this.recorder.add(metric, MeasurementSupport.secondsUntil(this.cluster, condition, LIMIT));
		MeasurementSupport.runWithJitter(this.cluster, PAUSE, this.random);
	}

	/** Measures the traffic of an idle cluster. */
	static void measureIdle(EngineConfiguration setting, int size, int uriLength, long seed,
			SimulationJob.Recorder recorder) {
		SimulatedMesh cluster = SimulatedMesh.builder()
			.size(size)
			.uriLength(uriLength)
			.seed(seed)
			.options(setting.options())
			.build()
			.startJoined();
		cluster.run(Duration.ofSeconds(30));
		Duration duration = Duration.ofMinutes(1);
		recordTraffic(cluster.run(duration).traffic(), duration, size, recorder);
	}

	private void recordTraffic(Traffic traffic, Duration duration) {
		recordTraffic(traffic, duration, MeasurementSupport.running(this.cluster).size(), this.recorder);
	}

	/** Records the traffic per member and second, including IP and UDP headers. */
	static void recordTraffic(Traffic traffic, Duration duration, int members, SimulationJob.Recorder recorder) {
		double memberSeconds = members * MeasurementSupport.seconds(duration);
		recorder.add(BYTES, traffic.totalBytes(Link.HEADERS) / memberSeconds);
		recorder.add(PACKETS, traffic.totalDatagrams() / memberSeconds);
		recorder.add(RUMORS, traffic.rumors() / memberSeconds);
	}

}

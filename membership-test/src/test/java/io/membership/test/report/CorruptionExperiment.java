package io.membership.test.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.DropReason;
import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import io.membership.MembershipEvent;
import io.membership.test.Invariant;
import io.membership.test.Link;
import io.membership.test.SimulatedMesh;
import io.membership.test.SimulatedMeshBuilder;
import io.membership.test.Traffic;
import io.membership.test.Traffic.Fate;

/**
 * Measures the effect of flipped bits on a cluster. Corrupted packets can reach a node
 * because the UDP checksum is optional.
 * <p>
 * No member crashes, leaves or changes its payload. Packet loss can explain suspicions
 * and deaths, but every other change results from a corrupted packet that was accepted.
 * As a control, the experiment also runs on a network that drops the same share of
 * packets instead of corrupting them. A phantom is a member that does not exist and was
 * created by a corrupted URI.
 */
final class CorruptionExperiment implements SimulationExperiment {

	private static final int SIZE = 20;

	private static final double SHARE = 0.15;

	private static final Duration RECOVERY_TIME = Duration.ofMinutes(5);

	/**
	 * The largest incarnation increase that real refutations can cause during a run. A
	 * larger increase must come from a corrupted packet.
	 */
	private static final long MAX_NORMAL_REFUTATIONS = 1000;

	private static final String KEY = "name";

	private static final Map<String, String> LABELS = Map.ofEntries(Map.entry("datagrams", "datagrams sent"),
			Map.entry("corrupted", "of these corrupted"), Map.entry("to nobody", "of these sent to phantoms"),
			Map.entry("refused", "refused as a whole"), Map.entry("events refused", "events skipped in others"),
			Map.entry("understood", "corrupted, and understood as a whole or in part"),
			Map.entry("phantoms", "phantom members that any member believed in"),
			Map.entry("phantoms left", "phantom members still alive in a view 5 minutes later"),
			Map.entry("payloads", "altered payloads that any member saw"),
			Map.entry("payloads left", "views of a payload still wrong 5 minutes later"),
			Map.entry("SUSPECT", "times that a member became suspect at another"),
			Map.entry("DEAD", "times that a member became dead at another"),
			Map.entry("LEFT", "times that a member left, as another believed"),
			Map.entry("NON_DECRYPTABLE", "times that a member became non-decryptable at another"),
			Map.entry("incarnations", "members whose incarnation jumped by more than 1,000"),
			Map.entry("wrong", "members not alive in a view 5 minutes later"));

	private static final List<String> ORDER = List.of("datagrams", "to nobody", "corrupted", "refused",
			"events refused", "understood", "phantoms", "phantoms left", "payloads", "payloads left", "SUSPECT", "DEAD",
			"LEFT", "NON_DECRYPTABLE", "incarnations", "wrong");

	/** The metrics of the summary table. */
	private static final List<String> SUMMARY_METRICS = List.of("phantoms", "phantoms left", "payloads",
			"payloads left", "DEAD", "wrong");

	/** The fault that the network applies to packets. */
	private enum NetworkFault {

		PLAIN("corruption, plain"), ENCRYPTED("corruption, AES-256-CBC"), LOSS("loss instead");

		private final String description;

		NetworkFault(String description) {
			this.description = description;
		}

		Link link() {
			return (this == LOSS) ? Link.LAN.withLoss(SHARE) : Link.LAN.withCorruption(SHARE);
		}

	}

	@Override
	public String id() {
		return "corruption";
	}

	@Override
	public String title() {
		return "Corruption";
	}

	private static List<EngineConfiguration> settings() {
		return List.of(EngineConfiguration.OFF, EngineConfiguration.ALL);
	}

	private static Duration duration(ExperimentScale scale) {
		return Duration.ofMinutes(scale.pick(3, 10));
	}

	@Override
	public List<SimulationJob> jobs(ExperimentScale scale) {
		List<SimulationJob> jobs = new ArrayList<>();
		for (NetworkFault fault : NetworkFault.values()) {
			for (EngineConfiguration setting : settings()) {
				MeasurementSupport.seeds(scale.pick(2, 10))
					.forEach((seed) -> jobs.add(new SimulationJob(group(fault, setting), seed,
							(number, recorder) -> measure(fault, setting, duration(scale), number, recorder))));
			}
		}
		return jobs;
	}

	private static String group(NetworkFault fault, EngineConfiguration setting) {
		return fault + "/" + setting.name();
	}

	private static void measure(NetworkFault fault, EngineConfiguration setting, Duration duration, long seed,
			SimulationJob.Recorder recorder) {
		SimulatedMeshBuilder builder = SimulatedMesh.builder().size(SIZE).seed(seed).options(setting.options());
		if (fault == NetworkFault.ENCRYPTED) {
			builder.encryption(
					Encryption.of(MembershipCipher.AES_256_CBC, EncryptionKey.of("0123456789abcdef0123456789abcdef")));
		}
		SimulatedMesh cluster = builder.build().allow(Invariant.NO_FALSE_DEATHS).allow(Invariant.RUMORS_BOUNDED);
		cluster.startJoined();
		for (int member = 1; member <= SIZE; member++) {
			cluster.setPayload(member, KEY, name(member));
		}
		cluster.run(Duration.ofSeconds(30));
		CorruptionObserver corruptionObserver = new CorruptionObserver(cluster);
		cluster.network().everywhere(fault.link());
		Traffic traffic = cluster.run(duration).traffic();
		cluster.network().everywhere(Link.LAN);
		corruptionObserver.record(recorder);
		cluster.run(RECOVERY_TIME);
		corruptionObserver.recordRemaining(recorder);
		recordTraffic(traffic, recorder);
	}

	private static String name(int member) {
		return "member-" + member;
	}

	private static void recordTraffic(Traffic traffic, SimulationJob.Recorder recorder) {
		long refused = 0;
		for (DropReason reason : List.of(DropReason.MALFORMED, DropReason.NOT_A_MESSAGE, DropReason.INCOMPLETE,
				DropReason.UNDECRYPTABLE, DropReason.OVERSIZED)) {
			refused += traffic.dropped().getOrDefault(reason, 0L);
		}
		recorder.count("datagrams", traffic.totalDatagrams());
		recorder.count("corrupted", traffic.count(Fate.CORRUPTED));
		recorder.count("to nobody", traffic.count(Fate.UNHEARD));
		recorder.count("refused", refused);
		recorder.count("understood", traffic.count(Fate.CORRUPTED) - refused);
		recorder.count("events refused", traffic.dropped().getOrDefault(DropReason.BAD_EVENT, 0L));
	}

	@Override
	public void write(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.paragraph(
				"Bits are flipped in 15 % of the packets of 20 members. Only `aes-256-gcm` rejects all corrupted packets. A *phantom member* is an entry in a member list that a corrupted packet created. In the last column, the packets are dropped instead of corrupted.");
		section.excerpt(id(), (cells) -> cells.get(0).startsWith("phantom"), header(List.of(EngineConfiguration.ALL)),
				rows(SUMMARY_METRICS, List.of(EngineConfiguration.ALL), results));
	}

	@Override
	public void writeDetails(ExperimentResults results, ExperimentScale scale, MarkdownPageBuilder section) {
		section.file(id() + "-details", header(settings()), rows(ORDER, settings(), results));
	}

	private static List<String> header(List<EngineConfiguration> settings) {
		List<String> header = new ArrayList<>(List.of(""));
		for (NetworkFault fault : NetworkFault.values()) {
			settings.forEach((setting) -> header
				.add((settings.size() > 1) ? fault.description + ", " + setting.name() : fault.description));
		}
		return header;
	}

	private static List<List<String>> rows(List<String> metrics, List<EngineConfiguration> settings,
			ExperimentResults results) {
		List<List<String>> rows = new ArrayList<>();
		for (String metric : metrics) {
			List<String> row = new ArrayList<>(List.of(LABELS.getOrDefault(metric, metric)));
			for (NetworkFault fault : NetworkFault.values()) {
				settings.forEach((setting) -> row
					.add(ReportNumberFormat.count(results.sample(group(fault, setting), metric).mean())));
			}
			rows.add(row);
		}
		return rows;
	}

	/**
	 * Counts the phantom members, altered payloads and false status changes that members
	 * accept.
	 */
	private static final class CorruptionObserver {

		private final SimulatedMesh cluster;

		private final Map<MemberUri, Integer> numbers = new HashMap<>();

		private final Map<MemberUri, Long> incarnationsBefore = new HashMap<>();

		private final Map<MemberUri, Set<Integer>> phantoms = new HashMap<>();

		private final Set<String> payloads = new HashSet<>();

		private final Set<MemberUri> incarnations = new HashSet<>();

		private final Map<MemberStatus, Integer> statuses = new EnumMap<>(MemberStatus.class);

		CorruptionObserver(SimulatedMesh cluster) {
			this.cluster = cluster;
			for (int member = 1; member <= SIZE; member++) {
				this.numbers.put(cluster.uri(member), member);
				this.incarnationsBefore.put(cluster.uri(member), cluster.views().incarnation(member, member));
			}
			cluster.listen(this::onEvent);
		}

		private void onEvent(int observer, MembershipEvent event) {
			MemberUri uri = event.member().uri();
			Integer number = this.numbers.get(uri);
			if (number == null) {
				Set<Integer> observers = this.phantoms.computeIfAbsent(uri, (phantom) -> new HashSet<>());
				if (event instanceof MemberStatusChangedEvent change) {
					update(observers, observer, change.status() == MemberStatus.ALIVE);
				}
				return;
			}
			if (event instanceof MemberStatusChangedEvent change) {
				this.statuses.merge(change.status(), 1, Integer::sum);
			}
			if (event instanceof MemberPayloadChangedEvent change
					&& !name(number).equals(change.member().payload().get(KEY))) {
				this.payloads.add(uri + " " + change.member().payload());
			}
			if (event.member().incarnation() - this.incarnationsBefore.getOrDefault(uri, 0L) > MAX_NORMAL_REFUTATIONS) {
				this.incarnations.add(uri);
			}
		}

		private static void update(Set<Integer> observers, int observer, boolean seenAlive) {
			if (seenAlive) {
				observers.add(observer);
			}
			else {
				observers.remove(observer);
			}
		}

		void record(SimulationJob.Recorder recorder) {
			recorder.count("phantoms", this.phantoms.size());
			recorder.count("payloads", this.payloads.size());
			recorder.count("incarnations", this.incarnations.size());
			for (MemberStatus status : MemberStatus.values()) {
				recorder.count(status.name(), this.statuses.getOrDefault(status, 0));
			}
		}

		void recordRemaining(SimulationJob.Recorder recorder) {
			recorder.count("phantoms left",
					this.phantoms.values().stream().filter((observers) -> !observers.isEmpty()).count());
			int wrongPayloads = 0;
			Set<Integer> wrong = new HashSet<>();
			for (int observer = 1; observer <= SIZE; observer++) {
				for (int subject = 1; subject <= SIZE; subject++) {
					if (!name(subject).equals(this.cluster.views().payload(observer, subject).get(KEY))) {
						wrongPayloads++;
					}
					if (this.cluster.views().status(observer, subject) != MemberStatus.ALIVE) {
						wrong.add(subject);
					}
				}
			}
			recorder.count("payloads left", wrongPayloads);
			recorder.count("wrong", wrong.size());
		}

	}

}

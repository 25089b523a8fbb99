package io.membership.test;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.Ownership;
import io.membership.net.Platform;
import io.membership.net.SeededPlatform;
import io.membership.test.HandoverCluster.Instance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.test.HandoverCluster.KEYS;
import static io.membership.test.TestSeeds.vary;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

/** Tests the rules by which keys move between members. */
class HandoverTests {

	private static final Duration PERIOD = MembershipOptions.DEFAULTS.protocolPeriod();

	/** A few round trips, and two repetitions of a claim. */
	private static final Duration SHORT_GAP = Duration.ofMillis(100);

	private static final Duration TIMEOUT = Duration.ofSeconds(10);

	private static final Duration FOREVER = Duration.ofHours(1);

	@RegisterExtension
	private final CapturedLog log = new CapturedLog("io.membership.ownership.RendezvousOwnership");

	@AutoClose
	private final HandoverCluster cluster = new HandoverCluster(vary(11));

	private final VirtualNetwork network = this.cluster.network;

	static Stream<Named<Consumer<HandoverCluster>>> changes() {
		return Stream.of(Named.of("join", HandoverCluster::start),
				Named.of("leave", (cluster) -> cluster.instances.getLast().close()),
				Named.of("withdrawal", (cluster) -> cluster.instances.getLast().job().withdraw()),
				Named.of("declined work", (cluster) -> cluster.instances.getLast().engine().setDeclineWork(true)),
				Named.of("pause", (cluster) -> cluster.instances.getLast().engine().setOwnershipPaused(true)),
				Named.of("higher weight", (cluster) -> cluster.instances.getLast().job().takePart(5)),
				Named.of("two joins", (cluster) -> IntStream.range(0, 2).forEach((_) -> cluster.start())));
	}

	@ParameterizedTest
	@MethodSource("changes")
	void nextOwnerStartsRightAfterASlowSave(Consumer<HandoverCluster> change) {
		Duration save = Duration.ofMillis(2500);
		this.cluster.form(3).saveTime = () -> save;
		List<Instance> before = List.copyOf(this.cluster.instances);
		Duration start = this.network.elapsed();
		change.accept(this.cluster);
		this.network.run(start.plus(save).plus(SHORT_GAP).minus(this.network.elapsed()));
		assertThat(before).anyMatch((instance) -> instance.saves > 0);
		assertThat(this.cluster.isStable()).isTrue();
		assertThat(this.cluster.overlaps).isEmpty();
		assertThat(this.log.warnings()).isEmpty();
	}

	@ParameterizedTest
	@MethodSource("changes")
	void gapIsAFewRoundTrips(Consumer<HandoverCluster> change) {
		change.accept(this.cluster.form(3));
		this.network.run(SHORT_GAP);
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void changeOfTheWeightInterruptsNoKeyThatStays() {
		Instance changing = this.cluster.form(3).instances.getLast();
		int saves = changing.saves;
		int owned = changing.loaded.size();
		changing.job().takePart(5);
		this.network.run(SHORT_GAP);
		int gained = changing.loaded.size() - owned;
		assertThat(gained).isPositive();
		this.cluster.saveTime = () -> PERIOD;
		changing.job().takePart(1);
		this.network.run(PERIOD.plus(SHORT_GAP));
		assertThat(changing.saves - saves).isEqualTo(gained);
		assertThat(this.cluster.isStable()).isTrue();
		assertThat(this.cluster.overlaps).isEmpty();
	}

	@Test
	void memberThatTakesPartAfterTheLastOwnerHasBegunToLeaveWaitsForItsListener() {
		Instance next = this.cluster.form(2).instances.getFirst();
		next.job().withdraw();
		this.network.run(PERIOD);
		Instance leaving = this.cluster.instances.getLast();
		List<Boolean> wasTaken = new ArrayList<>();
		leaving.job().addListener((job) -> {
			if (KEYS.stream().noneMatch(job::isMine) && next.job().owners("", 2).size() < 2) {
				next.job().takePart();
				this.network.run(PERIOD.multipliedBy(3));
				wasTaken.add(!next.loaded.isEmpty());
			}
		});
		this.network.run(PERIOD);
		leaving.close();
		assertThat(wasTaken).first().isEqualTo(false);
	}

	@Test
	void takePartKeepsTheLatestWeight() {
		Instance heavy = this.cluster.form(2).instances.getLast();
		heavy.job().takePart(50);
		Object announced = heavy.node.myself().payload().get(Ownership.PAYLOAD_KEY);
		heavy.job().withdraw();
		this.network.run(SHORT_GAP);
		heavy.job().takePart();
		assertThat(heavy.node.myself().payload()).containsEntry(Ownership.PAYLOAD_KEY, announced);
	}

	@Test
	void hangingWorkDelaysOnlyItsOwnKeysAndOnlyUntilTheTimeout() {
		Instance hanging = this.cluster.form(3).instances.getLast();
		hanging.ownSaveTime = () -> FOREVER;
		List<String> own = KEYS.stream().filter(hanging.job()::isMine).toList();
		Instance added = this.cluster.start(3, 20);
		this.network.run(TIMEOUT.minus(SHORT_GAP));
		List<String> claimed = KEYS.stream().filter((key) -> added.job().owners(key, 1).contains(added.uri())).toList();
		assertThat(claimed).containsAnyElementsOf(own).allMatch((key) -> added.job().isMine(key) != own.contains(key));
		this.network.run(SHORT_GAP.multipliedBy(3));
		assertThat(claimed).allMatch(added.job()::isMine);
		assertThat(this.log.warnings()).singleElement().asString().contains("name=rooms", "has not ended", "10000 ms");
	}

	/** A leave is omitted, because it blocks until its handover has ended. */
	static Stream<Named<Consumer<HandoverCluster>>> keysThatAreAskedForMoveAheadOfOneThatHangs() {
		return changes().filter((change) -> !change.getName().equals("leave"));
	}

	@ParameterizedTest
	@MethodSource
	void keysThatAreAskedForMoveAheadOfOneThatHangs(Consumer<HandoverCluster> change) {
		List<Instance> before = List.copyOf(this.cluster.form(3).instances);
		before.forEach((instance) -> instance.ownSaveTime = () -> (instance.saves == 1) ? FOREVER : Duration.ZERO);
		before.forEach((instance) -> instance.saves = 0);
		change.accept(this.cluster);
		for (int attempt = 0; attempt < 3; attempt++) {
			this.network.run(SHORT_GAP);
			this.cluster.instances.forEach((instance) -> instance.requestKeys("rooms", () -> Duration.ZERO));
		}
		this.network.run(SHORT_GAP);
		long hanging = before.stream().filter((instance) -> instance.saves > 0).count();
		assertThat(KEYS)
			.filteredOn((key) -> this.cluster.instances.stream().noneMatch((instance) -> instance.job().isMine(key)))
			.hasSize((int) hanging);
		assertThat(this.cluster.receivedKeys).isPositive();
		assertThat(this.cluster.overlaps).isEmpty();
	}

	@Test
	void holdThatHasTimedOutDelaysNoLaterHandover() {
		Instance hanging = this.cluster.form(2).instances.getLast();
		hanging.ownSaveTime = () -> FOREVER;
		hanging.job().withdraw();
		this.network.run(TIMEOUT.plus(SHORT_GAP));
		assertThat(KEYS).allMatch(this.cluster.instances.getFirst().job()::isMine);
		hanging.job().takePart();
		this.network.run(SHORT_GAP);
		Instance added = this.cluster.start(2, 100);
		this.network.run(SHORT_GAP);
		assertThat(added.job().isSettled()).isTrue();
	}

	@Test
	void leaveWaitsOnlyUntilTheTimeoutAndMovesTheOtherJobsFirst() {
		this.cluster.jobs = List.of("rooms", "devices");
		Instance leaving = this.cluster.form(2).instances.getLast();
		Instance staying = this.cluster.instances.getFirst();
		leaving.job().setHandoverTimeout(Duration.ofSeconds(3));
		KEYS.forEach(leaving.job()::tryHold);
		assertThat(leaving.engine().releaseKeys(SHORT_GAP)).isFalse();
		assertThat(KEYS).allMatch(staying.node.ownership("devices")::isMine)
			.anyMatch((key) -> !staying.job().isMine(key));
		Duration start = this.network.elapsed();
		leaving.close();
		assertThat(this.network.elapsed().minus(start)).isBetween(Duration.ofMillis(2800), Duration.ofSeconds(3));
	}

	@Test
	void leaveDoesNotWaitIfNoOtherMemberTakesPart() {
		Instance only = this.cluster.form(1).instances.getFirst();
		only.ownSaveTime = () -> FOREVER;
		Duration start = this.network.elapsed();
		only.close();
		assertThat(this.network.elapsed().minus(start)).isLessThan(SHORT_GAP);
	}

	@Test
	void nodeThatHasHandedOverItsKeysTakesPartAgainAfterARestart() {
		Instance restarting = this.cluster.form(2).instances.getLast();
		int owned = restarting.loaded.size();
		restarting.node.leave();
		this.network.run(PERIOD);
		restarting.node.start();
		this.network.run(PERIOD.multipliedBy(2));
		assertThat(restarting.loaded).hasSize(owned).isNotEmpty();
	}

	@Test
	void nextOwnerWaitsForAListenerButOtherJobsDoNot() {
		this.cluster.jobs = List.of("rooms", "devices");
		List<Queue<Runnable>> threads = new ArrayList<>();
		Membership slow = Membership.builder().platform(withManualThreads("10.0.0.1", threads)).start();
		List<String> called = new ArrayList<>();
		for (String job : this.cluster.jobs) {
			slow.ownership(job).addListener((_) -> called.add(job));
			slow.ownership(job).takePart();
		}
		this.network.run(PERIOD.multipliedBy(2));
		Instance added = this.cluster.start(1, 5);
		this.network.run(PERIOD.multipliedBy(3));
		assertThat(added.loaded).isEmpty();

		threads.getLast().remove().run();
		this.network.run(SHORT_GAP.multipliedBy(2));
		assertThat(added.loaded.keySet()).isNotEmpty()
			.extracting(HandoverCluster.Key::job)
			.containsOnly(called.getFirst());
		assertThat(called).hasSize(1);
		slow.crash();
	}

	/** Returns a host whose listener threads only queue their tasks. */
	private Platform withManualThreads(String address, List<Queue<Runnable>> threads) {
		VirtualHost host = this.network.host(address);
		return (Platform) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { SeededPlatform.class },
				(_, method, arguments) -> {
					try {
						return method.getName().equals("createEventThread") ? manualThread(threads)
								: method.invoke(host, arguments);
					}
					catch (InvocationTargetException ex) {
						throw ex.getCause();
					}
				});
	}

	private static ExecutorService manualThread(List<Queue<Runnable>> threads) {
		Queue<Runnable> tasks = new ArrayDeque<>();
		threads.add(tasks);
		return new ThreadPoolExecutor(0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {

			@Override
			public void execute(Runnable task) {
				tasks.add(task);
			}

		};
	}

	@Test
	void ownerThatOnlyPollsKeepsOnePeriodForItsRunningStep() {
		this.cluster.form(1).instances.getFirst().node.ownership("polling").takePart();
		this.network.run(PERIOD);
		Ownership polling = this.cluster.start().node.ownership("polling");
		polling.takePart(100);
		this.network.run(PERIOD.minusMillis(1));
		assertThat(KEYS).noneMatch(polling::isMine);
		this.network.run(SHORT_GAP);
		assertThat(KEYS).anyMatch(polling::isMine);
	}

	static Stream<Named<MembershipOptions>> memberWithoutTheCapabilityGetsOnePeriodAndNoClaim() {
		List<MembershipExtension> withoutGossip = MembershipOptions.ALL_EXTENSIONS.stream()
			.filter((extension) -> extension != MembershipExtension.GOSSIP)
			.toList();
		return Stream.of(Named.of("no extensions", MembershipOptions.REFERENCE),
				Named.of("no gossip", MembershipOptions.builder().extensions(withoutGossip).build()));
	}

	@ParameterizedTest
	@MethodSource
	void memberWithoutTheCapabilityGetsOnePeriodAndNoClaim(MembershipOptions options) {
		this.cluster.form(2).settings = (builder) -> builder.options(options);
		Instance plain = this.cluster.start();
		this.network.run(PERIOD.multipliedBy(10));
		this.cluster.settings = (builder) -> builder;
		Instance added = this.cluster.start(3, 20);
		this.network.run(PERIOD.minusMillis(1));
		assertThat(added.loaded).isEmpty();
		this.network.run(SHORT_GAP);
		assertThat(added.loaded).isNotEmpty();
		assertThat(plain.node.members()).hasSize(4);
		assertThat(this.log.warnings()).isEmpty();
	}

	@Test
	void claimWaitsForAMemberThatOnlyAnotherOwnerKnows() {
		Instance unknown = this.cluster.form(2).instances.getLast();
		this.cluster.settings = (builder) -> builder.options(MembershipOptions.builder().maxMembers(2).build());
		Instance added = this.cluster.start(2, 20);
		this.network.run(PERIOD.multipliedBy(3));
		assertThat(added.node.member(unknown.uri())).isEmpty();
		assertThat(added.loaded).isEmpty();
	}

	@Test
	void silentMemberDelaysItsKeysUntilItResponds() {
		Instance paused = this.cluster.form(3).instances.getLast();
		paused.host.freeze();
		Instance added = this.cluster.start(3, 20);
		this.network.run(PERIOD.multipliedBy(2));
		assertThat(added.node.member(paused.uri()).orElseThrow().status()).isNotEqualTo(MemberStatus.DEAD);
		assertThat(added.loaded).isNotEmpty();
		paused.host.thaw();
		this.network.run(PERIOD.multipliedBy(2));
		assertThat(this.cluster.isStable()).isTrue();
		assertThat(this.cluster.overlaps).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "2200, false, true", "2200, true, true", "3500, false, false", "12000, false, false",
			"12000, true, false" })
	void jobStaysReservedOnlyThroughABriefPause(long millis, boolean isMachineSuspended, boolean staysReserved) {
		Instance owner = this.cluster.form(3).instances.stream()
			.filter((each) -> each.job().isMine())
			.findAny()
			.orElseThrow();
		if (isMachineSuspended) {
			owner.host.suspend();
		}
		else {
			owner.host.freeze();
		}
		this.network.run(Duration.ofMillis(millis));
		owner.host.thaw();
		assertThat(this.network.runUntil(() -> !owner.job().isMine(), PERIOD)).as("the owner claims its job again")
			.isTrue();
		assertThat(this.network.runUntil(() -> {
			assertThat(owner.engine().isReserved("rooms")).isEqualTo(staysReserved || owner.job().isMine());
			return owner.job().isMine();
		}, PERIOD.multipliedBy(staysReserved ? 2 : 10))).isTrue();
	}

	@Test
	void listenerSeesTheLossOfItsKeysAfterAPause() {
		Instance paused = this.cluster.form(3).instances.getLast();
		paused.host.freeze();
		this.network.run(PERIOD.multipliedBy(5).dividedBy(2));
		paused.host.thaw();
		this.network.run(PERIOD.dividedBy(2));
		assertThat(paused.loaded).isEmpty();
		this.network.run(PERIOD);
		assertThat(this.cluster.isStable()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void restartedProcessIsAnsweredAtOnce(boolean hasBootIds) {
		List<MembershipExtension> extensions = MembershipOptions.ALL_EXTENSIONS.stream()
			.filter((extension) -> hasBootIds || extension != MembershipExtension.IDENTITY)
			.toList();
		this.cluster.settings = (builder) -> builder
			.options(MembershipOptions.builder().extensions(extensions).build());
		Instance former = this.cluster.form(3).instances.getLast();
		IntStream.rangeClosed(2, 5).forEach(former.job()::takePart);
		this.network.run(PERIOD);
		former.crash();
		Instance restarted = this.cluster.start(former.number, 20);
		this.network.run(PERIOD.dividedBy(2));
		assertThat(restarted.job().isSettled()).isTrue();
		assertThat(this.cluster.overlaps).isEmpty();
	}

	@Test
	void newUriClaimsItsKeysAgain() {
		Instance moving = this.cluster.form(3).instances.getLast();
		this.cluster.saveTime = () -> PERIOD.multipliedBy(2);
		moving.node.reinit(moving.uri().host(), 3302);
		this.network.run(PERIOD.multipliedBy(8));
		assertThat(this.cluster.overlaps).noneMatch((overlap) -> overlap.startsWith(moving.toString()));
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void memberThatJoinsThroughATarantoolNodeWaitsForTheOwners() {
		Membership seed = Membership.builder()
			.platform(this.network.host("10.0.0.1"))
			.options(MembershipOptions.REFERENCE)
			.start();
		IntStream.rangeClosed(1, 8).forEach((host) -> this.cluster.start(host, 1));
		this.network.run(PERIOD.multipliedBy(30));
		this.cluster.overlaps.clear();
		this.cluster.saveTime = () -> PERIOD.multipliedBy(4);
		this.cluster.start(9, 20);
		this.network.run(PERIOD.multipliedBy(9));
		seed.crash();
		assertThat(this.cluster.overlaps).isEmpty();
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void firstOwnersAmongManyTarantoolNodesDoNotWaitForTheirTurnToProbeEachOther() {
		List<Membership> others = IntStream.rangeClosed(1, 40)
			.mapToObj((host) -> Membership.builder()
				.platform(this.network.host("10.0.0." + host))
				.options(MembershipOptions.REFERENCE)
				.seeds("10.0.0.1:3301")
				.start())
			.toList();
		this.network.run(PERIOD.multipliedBy(30));
		IntStream.range(50, 53).forEach((host) -> this.cluster.start(host, 1));
		this.network.run(PERIOD.multipliedBy(4));
		others.forEach(Membership::crash);
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void memberThatJoinsAQuorumDoesNotWaitForAPeriod() {
		this.cluster.form(3).instances.forEach((instance) -> instance.job().setMinimumMembers(3));
		this.cluster.start(3, 20).job().setMinimumMembers(3);
		this.network.run(SHORT_GAP);
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void memberThatRegainsItsQuorumWaitsForTheOwnersOfItsKeys() {
		this.cluster.form(3).instances.forEach((instance) -> instance.job().setMinimumMembers(2));
		Instance isolated = this.cluster.instances.getLast();
		this.network.isolate(List.of(isolated.host));
		this.network.run(PERIOD.multipliedBy(15));
		assertThat(isolated.loaded).isEmpty();
		this.cluster.saveTime = () -> PERIOD.multipliedBy(5);
		this.network.heal();
		assertThat(this.network.runUntil(() -> !isolated.loaded.isEmpty(), PERIOD.multipliedBy(60))).isTrue();
		assertThat(this.cluster.overlaps).isEmpty();
	}

	@Test
	void claimOfManyJobsEndsOnAPathThatDropsLargePackets() {
		this.cluster.jobs = IntStream.range(0, 60).mapToObj((job) -> "job-" + job).toList();
		Instance changing = this.cluster.form(2).instances.getLast();
		this.network.links(Link.LAN.withMtu(576));
		this.cluster.jobs.forEach((job) -> changing.node.ownership(job).takePart(2));
		this.network.run(SHORT_GAP.multipliedBy(3));
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void claimWithALargePayloadEndsOnAPathThatDropsLargePackets() {
		Instance paused = this.cluster.form(2).instances.getLast();
		paused.node.setPayload("notes", "x".repeat(700));
		this.network.run(PERIOD.multipliedBy(3));
		this.network.links(Link.LAN.withMtu(576));
		this.cluster.instances.forEach((instance) -> instance.host.freeze());
		this.network.run(PERIOD.multipliedBy(5).dividedBy(2));
		this.cluster.instances.forEach((instance) -> instance.host.thaw());
		this.network.run(PERIOD.multipliedBy(3).dividedBy(2));
		assertThat(paused.saves).isPositive();
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void replyToAnEarlierClaimReleasesNoKeyOfALaterOne() {
		Instance changing = this.cluster.form(2).instances.getLast();
		this.network.links(Link.LAN.withLatency(Latency.uniform(Duration.ofMillis(99), Duration.ofMillis(100))));
		changing.job().takePart(2);
		this.network.run(Duration.ofMillis(150));
		this.cluster.saveTime = () -> PERIOD.multipliedBy(2);
		changing.job().takePart(50);
		this.network.run(PERIOD.multipliedBy(3));
		assertThat(this.cluster.overlaps).isEmpty();
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void leaveWithoutRunningWorkNeedsNoUpdateOfThePayload() {
		this.cluster.hasListeners = false;
		Instance leaving = this.cluster.form(2).instances.getLast();
		long incarnation = leaving.node.myself().incarnation();
		assertThat(leaving.engine().releaseKeys(Duration.ZERO)).isTrue();
		assertThat(KEYS).noneMatch(leaving.job()::isMine);
		assertThat(leaving.node.myself().incarnation()).isEqualTo(incarnation);
	}

	@Test
	void listenerThatClosesItsNodeDoesNotWaitForItself() {
		this.cluster.form(1);
		VirtualHost host = this.network.host("10.0.0.2");
		Membership closing = Membership.builder().platform(host).seeds("10.0.0.1:3301").start();
		closing.ownership("rooms").takePart();
		this.network.run(PERIOD);
		Duration start = this.network.elapsed();
		CompletableFuture<Duration> closed = new CompletableFuture<>();
		closing.ownership("rooms").addListener((_) -> {
			closing.close();
			closed.complete(this.network.elapsed().minus(start));
		});
		this.network.run(PERIOD);
		assertThat(closed).succeedsWithin(TIMEOUT).matches((time) -> time.compareTo(PERIOD) <= 0);
	}

	@Test
	void packetsOfAJoinDoNotGrowWithTheJobs() {
		assertThat(packetsOfAJoin(30)).isLessThan(packetsOfAJoin(1) * 3 / 2);
	}

	private static long packetsOfAJoin(int jobs) {
		try (HandoverCluster measured = new HandoverCluster(vary(11))) {
			measured.jobs = IntStream.range(0, jobs).mapToObj((job) -> "job-" + job).toList();
			measured.form(4).packets = 0;
			measured.start();
			measured.network.run(PERIOD);
			assertThat(measured.isStable()).isTrue();
			return measured.packets;
		}
	}

	@Test
	void rejectedKeyDoesNotBlockTheHandover() {
		Ownership job = this.cluster.form(2).instances.getLast().job();
		assertThatNullPointerException().isThrownBy(() -> job.tryHold(null));
		this.cluster.start();
		this.network.run(SHORT_GAP);
		assertThat(this.cluster.isStable()).isTrue();
	}

	@Test
	void negativeTimeoutIsRejected() {
		Ownership job = this.cluster.start().job();
		assertThatIllegalArgumentException().isThrownBy(() -> job.setHandoverTimeout(Duration.ofSeconds(-1)));
	}

}

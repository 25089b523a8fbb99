package io.membership.test;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.Ownership;
import io.membership.test.HandoverCluster.Instance;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.test.TestSeeds.vary;
import static org.assertj.core.api.Assertions.assertThat;

/** Tests when a hold tells its owner that another member may have had the key. */
class HoldValidityTests {

	private static final Duration PERIOD = MembershipOptions.DEFAULTS.protocolPeriod();

	private static final Duration SUSPECT_TIMEOUT = MembershipOptions.DEFAULTS.suspectTimeout();

	@AutoClose
	private final HandoverCluster cluster = new HandoverCluster(vary(12));

	private final VirtualNetwork network = this.cluster.network;

	@Test
	void holdIsValidWhileTheNextOwnerWaitsAndUntilTheTimeout() {
		Instance owner = this.cluster.form(2).instances.getLast();
		Ownership.Hold hold = holdOn(owner);
		owner.job().withdraw();
		this.network.run(Duration.ofSeconds(9));
		assertThat(hold.isValid()).isTrue();
		this.network.run(Duration.ofSeconds(2));
		assertThat(hold.isValid()).isFalse();
	}

	@Test
	void holdEndsBeforeAClaimTimesOutAlthoughTheClaimantChangesItsPayload() {
		this.cluster.form(2).saveTime = () -> Duration.ofHours(1);
		Instance claimant = this.cluster.start();
		this.network.run(Duration.ofSeconds(5));
		claimant.node.setPayload("changed", true);
		this.network.run(Duration.ofSeconds(10));
		assertThat(this.cluster.overlaps).isNotEmpty();
		assertThat(this.cluster.validOverlaps).isEmpty();
	}

	@Test
	void shortPauseLeavesAHoldValid() {
		Instance owner = this.cluster.form(3).instances.getLast();
		Ownership.Hold hold = holdOn(owner);
		owner.host.freeze();
		this.network.run(PERIOD.multipliedBy(2));
		owner.host.thaw();
		this.network.run(PERIOD.multipliedBy(5));
		assertThat(hold.isValid()).isTrue();
	}

	@Test
	void longPauseInvalidatesAHoldBeforeAndAfterTheNodeNoticesIt() {
		Instance owner = this.cluster.form(3).instances.getLast();
		Ownership.Hold hold = holdOn(owner);
		owner.host.freeze();
		this.network.run(SUSPECT_TIMEOUT);
		assertThat(hold.isValid()).isFalse();
		owner.host.thaw();
		this.network.run(PERIOD.multipliedBy(5));
		assertThat(hold.isValid()).isFalse();
		assertThat(holdOn(owner).isValid()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void pauseOfTheOnlyMemberLeavesAHoldValidUnlessAnotherStartsMeanwhile(boolean startsAnother) {
		Instance only = this.cluster.form(1).instances.getFirst();
		Ownership.Hold hold = holdOn(only);
		only.host.suspend();
		if (startsAnother) {
			this.cluster.start();
		}
		this.network.run(Duration.ofSeconds(15));
		assertThat(hold.isValid()).isTrue();
		only.host.thaw();
		this.network.run(PERIOD.multipliedBy(5));
		assertThat(hold.isValid()).isEqualTo(!startsAnother);
	}

	@Test
	void suspensionOfTheMachineInvalidatesAHold() {
		Instance owner = this.cluster.form(3).instances.getLast();
		Ownership.Hold hold = holdOn(owner);
		owner.host.suspend();
		this.network.run(SUSPECT_TIMEOUT.multipliedBy(3));
		owner.host.thaw();
		this.network.run(PERIOD);
		assertThat(hold.isValid()).isFalse();
	}

	@Test
	void minorityLosesItsHoldsBeforeTheMajorityTakesTheKeys() {
		this.cluster.form(3).instances.forEach((instance) -> instance.job().setMinimumMembers(2));
		Instance isolated = this.cluster.instances.getLast();
		Ownership.Hold minority = holdOn(isolated);
		Ownership.Hold majority = holdOn(this.cluster.instances.getFirst());
		String key = keyOf(isolated);
		this.network.isolate(List.of(isolated.host));
		awaitTakeoverByMajority(key);
		assertThat(minority.isValid()).isFalse();
		assertThat(majority.isValid()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 2800 })
	void minorityThatWithdrawsLosesItsHoldsBeforeTheMajorityTakesTheKeys(int delayMillis) {
		this.cluster.form(3).instances.forEach((instance) -> instance.job().setMinimumMembers(2));
		Instance isolated = this.cluster.instances.getLast();
		Ownership.Hold hold = holdOn(isolated);
		String key = keyOf(isolated);
		this.network.isolate(List.of(isolated.host));
		this.network.run(Duration.ofMillis(delayMillis));
		isolated.job().withdraw();
		awaitTakeoverByMajority(key);
		assertThat(hold.isValid()).isFalse();
	}

	@Test
	void briefSuspicionThatCostsTheQuorumLeavesAHoldValid() {
		Ownership.Hold hold = loseQuorumBySuspicion();
		this.cluster.instances.get(1).host.thaw();
		this.network.run(PERIOD.multipliedBy(8));
		assertThat(hold.isValid()).isTrue();
	}

	@Test
	void lastingSuspicionThatCostsTheQuorumInvalidatesAHold() {
		Ownership.Hold hold = loseQuorumBySuspicion();
		this.network.run(SUSPECT_TIMEOUT.plus(PERIOD.dividedBy(2)));
		assertThat(hold.isValid()).isFalse();
	}

	/**
	 * A quorum check ends every two periods, so its end can be in time for only one of
	 * these timeouts.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 5, 6 })
	void holdIsInvalidHalfAPeriodAfterTheLastAckExpires(int suspectPeriods) {
		Duration timeout = PERIOD.multipliedBy(suspectPeriods);
		this.cluster.settings = (builder) -> builder
			.options(MembershipOptions.DEFAULTS.toBuilder().suspectTimeout(timeout).build());
		this.cluster.form(3).instances.forEach((instance) -> instance.job().setMinimumMembers(2));
		Instance isolated = this.cluster.instances.getLast();
		Ownership.Hold hold = holdOn(isolated);
		awaitAck(isolated, this.cluster.instances.getFirst());
		this.network.isolate(List.of(isolated.host));
		this.network.run(timeout.minusMillis(10));
		assertThat(hold.isValid()).isTrue();
		this.network.run(PERIOD.dividedBy(2).plusMillis(20));
		assertThat(hold.isValid()).isFalse();
	}

	/** After a leave, the others take the keys without awaiting the timeout. */
	@Test
	void acksFromBeforeARestartKeepNoHoldValid() {
		MembershipOptions options = MembershipOptions.builder().suspectTimeout(Duration.ofSeconds(10)).build();
		// The restarted member awaits no answer from members without this extension
		List<MembershipExtension> extensions = MembershipOptions.ALL_EXTENSIONS.stream()
			.filter((extension) -> extension != MembershipExtension.GOSSIP)
			.toList();
		this.cluster.settings = (builder) -> builder.options(options.toBuilder().extensions(extensions).build());
		Instance seed = this.cluster.form(4).instances.getFirst();
		this.cluster.settings = (builder) -> builder.options(options);
		Instance restarting = this.cluster.form(1).instances.getLast();
		this.cluster.instances.forEach((instance) -> instance.job().setMinimumMembers(3));
		awaitAck(restarting, this.cluster.instances.get(1));
		String key = keyOf(restarting);
		restarting.node.leave();
		this.network.run(PERIOD);
		this.network.isolate(List.of(seed.host, restarting.host));
		restarting.node.start();
		assertThat(this.network.runUntil(() -> restarting.job().isMine(key), options.suspectTimeout())).isTrue();
		Ownership.Hold hold = holdOn(restarting);
		assertThat(this.network.runUntil(() -> !restarting.job().isMine(key), options.suspectTimeout())).isTrue();
		this.network.run(PERIOD.dividedBy(2));
		assertThat(hold.isValid()).isFalse();
	}

	/** Freezes the second member, and returns a hold of the first, which suspects it. */
	private Ownership.Hold loseQuorumBySuspicion() {
		this.cluster.form(3).instances.forEach((instance) -> instance.job().setMinimumMembers(2));
		this.cluster.instances.getLast().host.freeze();
		this.network.run(PERIOD.multipliedBy(20));
		Instance owner = this.cluster.instances.getFirst();
		Instance lagging = this.cluster.instances.get(1);
		Ownership.Hold hold = holdOn(owner);
		String key = keyOf(owner);
		awaitAck(owner, lagging);
		lagging.host.freeze();
		assertThat(this.network.runUntil(() -> !owner.job().isMine(key), SUSPECT_TIMEOUT)).isTrue();
		return hold;
	}

	@Test
	void lossOfAQuorumThatTheOthersCannotReachLeavesAHoldValid() {
		this.cluster.form(3).instances.forEach((instance) -> instance.job().setMinimumMembers(3));
		Instance owner = this.cluster.instances.getFirst();
		Ownership.Hold hold = holdOn(owner);
		this.cluster.instances.getLast().host.freeze();
		this.network.run(PERIOD.multipliedBy(8));
		assertThat(HandoverCluster.KEYS).noneMatch(owner.job()::isMine);
		assertThat(hold.isValid()).isTrue();
	}

	@Test
	void holdOfAStoppedNodeIsInvalid() {
		Instance owner = this.cluster.form(1).instances.getFirst();
		Ownership.Hold hold = holdOn(owner);
		owner.node.crash();
		assertThat(hold.isValid()).isFalse();
	}

	private void awaitTakeoverByMajority(String key) {
		assertThat(this.network.runUntil(
				() -> this.cluster.instances.subList(0, 2).stream().anyMatch((other) -> other.job().isMine(key)),
				PERIOD.multipliedBy(30)))
			.isTrue();
	}

	private void awaitAck(Instance sender, Instance target) {
		CompletableFuture<?> ack = sender.node.probeUri(target.uri());
		assertThat(this.network.runUntil(ack::isDone, PERIOD)).isTrue();
	}

	private static Ownership.Hold holdOn(Instance owner) {
		return Objects.requireNonNull(owner.job().tryHold(keyOf(owner)));
	}

	private static String keyOf(Instance owner) {
		return HandoverCluster.KEYS.stream().filter(owner.job()::isMine).findFirst().orElseThrow();
	}

}

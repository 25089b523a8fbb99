package io.membership.swim.gossip;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.SendResult;
import io.membership.test.ManualClock;
import io.membership.test.TestSeeds;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when {@link RumorDisseminator} runs gossip rounds between probes, and which
 * members receive the rumors. The rumors are queued without a broadcast.
 */
class GossipRoundsTests {

	private static final MemberUri SELF = uri(1);

	private static final Duration PERIOD = MembershipOptions.REFERENCE.gossipPeriod();

	private static final Duration INSTANT = Duration.ofNanos(1);

	private final List<MemberUri> recipients = new ArrayList<>();

	private final List<Message> sent = new ArrayList<>();

	private final VirtualEnvironment environment = new VirtualEnvironment(new ManualClock(),
			new SplittableRandom(TestSeeds.vary(5)), this::capture);

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.GOSSIP))
		.build();

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> this.options, SELF);

	private final MemberTable table = this.context.table();

	private RumorDisseminator dissemination = this.context.newDissemination();

	private SendResult capture(MemberUri to, Message message, byte[] packet) {
		this.recipients.add(to);
		this.sent.add(message);
		return SendResult.SENT;
	}

	@BeforeEach
	void begin() {
		addMember(alive(1));
		this.dissemination.start();
	}

	@Test
	void newRumorSchedulesARoundButAPostponedRumorDoesNot() {
		List<Boolean> due = new ArrayList<>();
		for (Runnable step : List.<Runnable>of(() -> this.dissemination.add(alive(1)),
				() -> this.dissemination.add(alive(2)),
				() -> this.dissemination.postpone(this.dissemination.queuedRumorAbout(SELF)))) {
			step.run();
			due.add(this.dissemination.isRoundDue());
			advance(this.options.gossipPeriod());
		}
		assertThat(due).containsExactly(true, true, false);
	}

	@Test
	void updateIsSentImmediatelyToThreeMembers() {
		addAliveMembers(2, 20);
		enqueue(alive(4));
		advance(INSTANT);
		assertThat(this.recipients).hasSize(3).doesNotHaveDuplicates().doesNotContain(SELF);
	}

	@Test
	void updatesFromOneTaskAreBatched() {
		addAliveMembers(2, 20);
		enqueue(alive(4));
		enqueue(alive(5));
		assertThat(this.sent).isEmpty();
		advance(INSTANT);
		assertThat(this.sent).hasSize(3).allSatisfy((message) -> assertThat(message.rumors()).hasSize(2));
	}

	@Test
	void theNextRoundIsAPeriodLater() {
		addAliveMembers(2, 20);
		enqueue(alive(4));
		advance(PERIOD.minus(INSTANT));
		assertThat(this.sent).hasSize(3);
		advance(INSTANT);
		assertThat(this.sent).hasSize(6);
	}

	@Test
	void poorLocalHealthLengthensThePeriod() {
		this.options = this.options.toBuilder()
			.extensions(Set.of(MembershipExtension.GOSSIP, MembershipExtension.LOCAL_HEALTH))
			.build();
		this.context.health().adjust(2);
		addAliveMembers(2, 20);
		enqueue(alive(4));
		advance(PERIOD.multipliedBy(3).minus(INSTANT));
		assertThat(this.sent).hasSize(3);
		advance(INSTANT);
		assertThat(this.sent).hasSize(6);
	}

	@Test
	void updateBetweenRoundsWaitsForTheNextRound() {
		addAliveMembers(2, 3);
		enqueue(alive(2));
		advance(PERIOD.multipliedBy(3).minus(INSTANT));
		assertThat(this.sent).as("all copies of the first rumor").hasSize(6);
		advance(PERIOD.multipliedBy(4).plus(INSTANT));
		this.sent.clear();
		enqueue(alive(2));
		advance(INSTANT);
		enqueue(alive(3));
		advance(PERIOD.minus(INSTANT.multipliedBy(2)));
		assertThat(this.sent).hasSize(2).allSatisfy((message) -> assertThat(message.rumors()).hasSize(1));
		advance(INSTANT);
		assertThat(this.sent).hasSize(4);
	}

	@Test
	void aChangedPeriodCountsFromTheNextRound() {
		addAliveMembers(2, 20);
		enqueue(alive(4));
		this.options = this.options.toBuilder().gossipPeriod(PERIOD.multipliedBy(10)).build();
		advance(PERIOD.multipliedBy(5));
		assertThat(this.sent).hasSize(3);
		advance(PERIOD.multipliedBy(5));
		assertThat(this.sent).hasSize(6);
	}

	@Test
	void roundsEndWhenAllCopiesAreSent() {
		addAliveMembers(2, 8);
		enqueue(alive(4));
		advance(Duration.ofMinutes(1));
		assertThat(this.sent).hasSize(12);
		assertNothingIsScheduled();
	}

	@Test
	void nothingIsScheduledWithoutUpdates() {
		addAliveMembers(2, 20);
		assertNothingIsScheduled();
	}

	@Test
	void everyMemberIsEventuallyARecipient() {
		addAliveMembers(2, 20);
		for (int i = 0; i < 20; i++) {
			enqueue(alive(4));
			advance(Duration.ofMinutes(1));
		}
		assertThat(Set.copyOf(this.recipients)).hasSize(19);
	}

	@Test
	void allMembersOfASmallClusterAreRecipients() {
		addAliveMembers(2, 3);
		enqueue(alive(2));
		advance(INSTANT);
		assertThat(this.recipients).containsExactlyInAnyOrder(uri(2), uri(3));
	}

	@Test
	void capableMemberReceivesAGossipMessage() {
		addMember(alive(2).with(RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(), 7)));
		enqueue(alive(2));
		advance(INSTANT);
		assertThat(this.sent).containsExactly(new Message.Gossip(SELF, List.of(alive(2).withTimeToLive(1))));
	}

	@Test
	void otherMembersReceiveTheRumorsInALeaveMessage() {
		addMember(alive(2));
		enqueue(alive(2));
		advance(INSTANT);
		assertThat(this.sent).containsExactly(new Message.Leave(SELF, List.of(alive(2).withTimeToLive(1))));
	}

	@ParameterizedTest
	@EnumSource(names = { "ALIVE", "SUSPECT" })
	void aliveAndSuspectMembersAreRecipients(MemberStatus status) {
		addMember(rumor(uri(2), status, 1));
		enqueue(alive(3));
		advance(INSTANT);
		assertThat(this.recipients).containsExactly(uri(2));
	}

	@ParameterizedTest
	@EnumSource(names = { "ALIVE", "SUSPECT" }, mode = EnumSource.Mode.EXCLUDE)
	void departedMembersAreNotRecipients(MemberStatus status) {
		addMember(rumor(uri(2), status, 1));
		enqueue(alive(3));
		advance(Duration.ofMinutes(1));
		assertThat(this.recipients).isEmpty();
	}

	@Test
	void deadMemberIsARecipientWhileItsRumorIsPending() {
		Rumor dead = rumor(uri(2), MemberStatus.DEAD, 1);
		addMember(dead);
		enqueue(dead);
		advance(INSTANT);
		assertThat(this.recipients).containsExactly(uri(2));
		this.dissemination.remove(this.dissemination.queuedRumorAbout(uri(2)));
		enqueue(alive(3));
		advance(Duration.ofMinutes(1));
		assertThat(this.recipients).hasSize(1);
	}

	@ParameterizedTest
	@EnumSource(names = { "NON_DECRYPTABLE", "LEFT" })
	void leftOrNonDecryptableMemberIsNotARecipientOfItsRumor(MemberStatus status) {
		addMember(rumor(uri(2), status, 1));
		enqueue(rumor(uri(2), status, 1));
		advance(Duration.ofMinutes(1));
		assertThat(this.recipients).isEmpty();
	}

	@Test
	void singleNodeKeepsItsRumorsUntilAMemberJoins() {
		enqueue(alive(1));
		advance(Duration.ofMinutes(1));
		assertNothingIsScheduled();
		addMember(alive(2));
		enqueue(alive(2));
		advance(INSTANT);
		assertThat(this.sent).singleElement().satisfies((message) -> assertThat(message.rumors()).hasSize(2));
	}

	@Test
	void oversizedRumorDoesNotKeepRoundsRunning() {
		addAliveMembers(2, 20);
		enqueue(rumor(uri(4), MemberStatus.ALIVE, 2, SwimTestData.payloadOfSize(1500)));
		advance(Duration.ofMinutes(1));
		// If a round picks the subject, that member gets the rumor without its payload
		assertThat(this.recipients).isSubsetOf(uri(4));
		assertNothingIsScheduled();
	}

	@Test
	void noRoundsRunWithoutTheExtension() {
		addAliveMembers(2, 20);
		this.options = MembershipOptions.REFERENCE;
		enqueue(alive(4));
		assertNothingIsScheduled();
	}

	@Test
	void roundsEndWhenTheExtensionIsDisabled() {
		addAliveMembers(2, 20);
		enqueue(alive(4));
		advance(INSTANT);
		this.options = MembershipOptions.REFERENCE;
		advance(Duration.ofMinutes(1));
		assertThat(this.sent).hasSize(3);
		assertNothingIsScheduled();
	}

	@Test
	void roundsStartWhenTheExtensionIsEnabled() {
		MembershipOptions on = this.options;
		addAliveMembers(2, 20);
		this.options = MembershipOptions.REFERENCE;
		enqueue(alive(4));
		this.options = on;
		this.dissemination.scheduleRound();
		advance(INSTANT);
		assertThat(this.sent).hasSize(3);
	}

	@Test
	void noRoundsRunAfterTheNodeStops() {
		addAliveMembers(2, 20);
		enqueue(alive(4));
		this.context.clock().stop();
		enqueue(alive(5));
		advance(Duration.ofMinutes(1));
		assertThat(this.sent).isEmpty();
	}

	@Test
	void rumorsQueuedBeforeStartupAreSentAtStartup() {
		addAliveMembers(2, 20);
		this.dissemination = this.context.newDissemination();
		enqueue(alive(4));
		this.dissemination.start();
		advance(INSTANT);
		assertThat(this.sent).hasSize(3);
	}

	private void addMember(Rumor rumor) {
		this.table.apply(rumor, EVIDENCE);
	}

	private void addAliveMembers(int first, int last) {
		for (int i = first; i <= last; i++) {
			addMember(alive(i));
		}
	}

	private void enqueue(Rumor rumor) {
		this.dissemination.repeat(rumor.withTimeToLive(5));
	}

	private void advance(Duration duration) {
		this.environment.time().advance(duration);
	}

	private void assertNothingIsScheduled() {
		assertThat(this.environment.time().stepWithin(Duration.ofDays(1))).isFalse();
	}

}

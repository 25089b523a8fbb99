package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Message;
import io.membership.message.Message.Ability;
import io.membership.message.ProbeData;
import io.membership.message.Publication;
import io.membership.message.Supplement;
import io.membership.publication.Publications;
import io.membership.wire.DatagramCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a node limits the bytes that it sends to an address until that address has
 * answered a PING.
 */
class AddressValidationTests {

	private static final Duration A_MOMENT = Duration.ofMillis(5);

	private static final MemberUri THIRD = uri(99);

	private static final String LONG = "x".repeat(900);

	private final VirtualMesh mesh = new VirtualMesh(28);

	private final FakePeer speaker = this.mesh.peer(98);

	private final FakePeer third = this.mesh.peer(99);

	static List<Message> questions() {
		return List.of(new Message.Ping(THIRD, ProbeData.of(THIRD, uri(1), 1), List.of()),
				new Message.Ping(THIRD, ProbeData.of(THIRD, THIRD, 1), List.of()),
				new Message.ShortPing(THIRD, 1, 1, List.of()), new Message.SyncRequest(THIRD, List.of(), List.of()),
				new Message.SyncDigests(THIRD, List.of(1L), List.of()),
				new Message.MissedPublished(THIRD, List.of(1L), List.of()));
	}

	@ParameterizedTest
	@MethodSource("questions")
	void unvalidatedSenderReceivesNoMoreThanThreeTimesTheRequestBytes(Message question) {
		VirtualNode node = talkative(MembershipOptions.DEFAULTS);
		for (int i = 0; i < 20; i++) {
			this.speaker.send(node.uri(), question);
			this.mesh.advance(Duration.ofMillis(100));
		}
		assertThat(received()).as("%s", this.mesh)
			.isLessThanOrEqualTo(20 * 3 * node.environment().codec().sizeOf(question));
	}

	@ParameterizedTest
	@ValueSource(strings = { "ALIVE", "SUSPECT", "DEAD", "NON_DECRYPTABLE" })
	void rumorCausesLittleAndDecreasingTrafficToItsSubject(MemberStatus status) {
		List<VirtualNode> nodes = this.mesh.star(20, MembershipOptions.DEFAULTS);
		this.mesh.advance(Duration.ofSeconds(5));
		this.speaker.tell(uri(2), rumor(THIRD, status, 1).with(Supplement.ofSelf(23, 1)));
		this.mesh.advance(Duration.ofMillis(500));
		Publications.of(nodes.get(3).protocol()).publish(DatagramCodec.publication("long", LONG));
		nodes.get(4).protocol().setPayload(Map.of("long", LONG));
		this.mesh.advance(Duration.ofMinutes(1));
		assertThat(received()).as("%s", this.mesh).isBetween(1, 12_000);
		assertThat(this.third.sizes()).allMatch((size) -> size < 320);
		this.third.forget();
		this.mesh.advance(Duration.ofMinutes(1));
		assertThat(received()).as("%s", this.mesh).isLessThan(1500);
	}

	@Test
	void joiningNodeReceivesTheFullAckOneRoundTripLater() {
		VirtualNode node = talkative(MembershipOptions.DEFAULTS);
		this.third.answering().ping(node.uri(), this.third.alive(1));
		this.mesh.advance(A_MOMENT);
		assertThat(this.third.last(Message.Ack.class).rumors()).hasSizeGreaterThan(20)
			.anyMatch((rumor) -> rumor.content().containsKey("long"));
	}

	@Test
	void lifelineValidatesAnAddressOnlyWhenItOpens() {
		VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS);
		Map<MemberUri, LifelineListener> lines = node.environment().withLifelines();
		node.begin().protocol().setPayload(Map.of("long", LONG));
		this.speaker.tell(node.uri(), alive(99).with(Supplement.ofSelf(Message.Ability.LIFELINES.bit(), 1)));
		this.mesh.until("a lifeline is requested", Duration.ofSeconds(2), () -> lines.containsKey(THIRD));
		lines.get(THIRD).over(false);
		assertThat(this.third.sizes()).isNotEmpty().allMatch((size) -> size < LONG.length());

		lines.get(THIRD).opened();
		node.protocol().setPayload(Map.of("long", LONG + "er"));
		this.mesh.advance(MembershipOptions.DEFAULTS.gossipPeriod().plus(A_MOMENT));
		assertThat(this.third.sizes()).anyMatch((size) -> size > LONG.length());
	}

	@Test
	void targetOfARequestedProbeIsAMemberWhenTheResultIsDelivered() {
		VirtualNode target = talkative(MembershipOptions.DEFAULTS);
		VirtualNode asker = this.mesh.node(2, MembershipOptions.DEFAULTS).begin();
		List<Boolean> known = new ArrayList<>();
		asker.protocol().probe(target.uri(), (result) -> known.add(asker.sees(target, MemberStatus.ALIVE)));
		this.mesh.advance(A_MOMENT);
		assertThat(known).containsExactly(true);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void probeResultIsDeliveredEvenIfTheRestOfTheAckIsMissing(boolean stops) {
		VirtualNode target = talkative(MembershipOptions.DEFAULTS);
		VirtualNode asker = this.mesh.node(2, MembershipOptions.DEFAULTS).begin();
		List<ProbeResult> results = new ArrayList<>();
		asker.protocol().probe(target.uri(), results::add);
		this.mesh.setLoss(asker.uri(), target.uri(), 1);
		this.mesh.advance(A_MOMENT);
		assertThat(results).isEmpty();
		if (stops) {
			asker.protocol().stop();
		}
		else {
			this.mesh.advance(MembershipOptions.DEFAULTS.ackTimeout());
		}
		assertThat(results).singleElement().isInstanceOf(ProbeResult.Alive.class);
	}

	@Test
	void deadMemberThatNeverAnsweredIsStillPinged() {
		VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS).begin();
		this.speaker.tell(node.uri(), alive(99));
		this.mesh.advance(Duration.ofMinutes(30));
		this.third.forget();
		this.mesh.advance(Duration.ofMinutes(20));
		assertThat(this.third.received(Message.Ping.class)).as("%s", this.mesh).hasSizeBetween(10, 80);
	}

	@Test
	void lostValidationPingIsRetried() {
		VirtualNode node = talkative(MembershipOptions.DEFAULTS);
		this.third.send(node.uri(), new Message.SyncRequest(THIRD, List.of(alive(99)), List.of()));
		this.mesh.advance(A_MOMENT);
		this.third.answering();
		this.mesh.advance(Duration.ofMillis(300));
		assertThat(this.third.received(Message.SyncAck.class)).isNotEmpty();
	}

	@Test
	void ackWithAGuessedTimestampDoesNotValidateAnAddress() {
		VirtualNode node = talkative(MembershipOptions.DEFAULTS);
		long now = this.mesh.time().micros();
		this.speaker.send(node.uri(), new Message.SyncRequest(THIRD, List.of(), List.of()));
		for (long guess = now + 190; guess < now + 210; guess++) {
			this.speaker.send(node.uri(), new Message.Ack(THIRD, ProbeData.of(node.uri(), THIRD, guess), List.of()));
		}
		this.mesh.advance(Duration.ofSeconds(2));
		assertThat(this.third.received()).isNotEmpty().hasOnlyElementsOfType(Message.Ping.class);
		assertThat(node.environment().counts().dropped()).contains(DropReason.FORWARD_LIMITED);
	}

	@Test
	void configuredSeedNeedsNoValidation() {
		talkative(MembershipOptions.DEFAULTS).protocol().join(List.of(THIRD), 0);
		this.mesh.advance(A_MOMENT);
		assertThat(received()).isGreaterThan(1400);
	}

	@Test
	void ageOfAnEventIncludesTheWaitForValidation() {
		VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS).begin();
		this.speaker.tell(node.uri(), this.third.announcing(Ability.PUBLICATIONS.bit()).alive(1));
		this.mesh.advance(A_MOMENT);
		Publications.of(node.protocol()).publish(DatagramCodec.publication("long", LONG));
		this.mesh.advance(Duration.ofMillis(150));
		node.protocol().addMember(THIRD);
		this.mesh.advance(A_MOMENT);
		assertThat(this.third.received(Message.Published.class)).flatMap(Message.Published::published)
			.extracting(Publication::ageMillis)
			.containsExactly(150L);
	}

	@Test
	void delayedOfferHasTheSameIdsWithHigherAges() {
		assertThat(new Message.RecentlyPublished(THIRD, List.of(7L, 1L, 8L, 2L), List.of()).olderBy(10))
			.isEqualTo(new Message.RecentlyPublished(THIRD, List.of(7L, 11L, 8L, 12L), List.of()));
	}

	@Test
	void leavingNodeSendsItsEventsWithoutValidation() {
		VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS).begin();
		this.speaker.tell(node.uri(), this.third.announcing(Ability.PUBLICATIONS.bit()).alive(1));
		this.mesh.advance(A_MOMENT);
		Publications.of(node.protocol()).publish(DatagramCodec.publication("long", LONG));
		node.protocol().leave();
		this.mesh.advance(A_MOMENT);
		assertThat(this.third.received(Message.Published.class)).isNotEmpty();
	}

	@Test
	void addressesAreNotValidatedWithoutExtensions() {
		this.third.ping(talkative(MembershipOptions.REFERENCE).uri());
		this.mesh.advance(A_MOMENT);
		assertThat(received()).isGreaterThan(1400);
	}

	@Test
	void shortPingTriggersNoValidationPing() {
		VirtualNode node = talkative(MembershipOptions.DEFAULTS);
		this.third.send(node.uri(), new Message.ShortPing(THIRD, 1, 1, List.of(alive(99))));
		this.mesh.advance(A_MOMENT);
		assertThat(this.third.received()).singleElement().isInstanceOf(Message.ShortAck.class);
	}

	@Test
	void validationWorksWithAClockBeforeTheEpoch() {
		VirtualNode node = this.mesh.node(1, MembershipOptions.DEFAULTS).begin();
		node.environment().setClockAhead(Duration.ofDays(-365 * 60));
		this.speaker.tell(node.uri(), this.third.answering().alive(1));
		this.mesh.advance(Duration.ofSeconds(10));
		assertThat(node.statusOf(this.third)).as("%s", this.mesh).isEqualTo(MemberStatus.ALIVE);
	}

	private VirtualNode talkative(MembershipOptions options) {
		VirtualNode node = this.mesh.node(1, options).begin();
		node.protocol().setPayload(Map.of("long", LONG));
		IntStream.range(100, 200).forEach((number) -> this.speaker.tell(node.uri(), Samples.alive(number)));
		this.mesh.advance(A_MOMENT);
		return node;
	}

	private int received() {
		return this.third.sizes().stream().mapToInt(Integer::intValue).sum();
	}

}

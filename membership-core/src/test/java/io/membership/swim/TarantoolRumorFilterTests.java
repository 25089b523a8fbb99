package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.CapabilityAnnouncement;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.gossip.TarantoolRumorFilter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.membership.MemberStatus.ALIVE;
import static io.membership.MemberStatus.DEAD;
import static io.membership.MemberStatus.LEFT;
import static io.membership.MemberStatus.SUSPECT;
import static io.membership.swim.SwimTestData.payloadOfSize;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link TarantoolRumorFilter}. The protocol period is a minute, so a peer
 * receives only what a test sends.
 */
class TarantoolRumorFilterTests {

	private static final Duration MOMENT = Duration.ofMillis(10);

	private static final RumorExtensionFields JAVA = RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(), 7);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(40);

	private final VirtualNode node = this.cluster.node(1, with(MembershipExtension.IDENTITY)).begin();

	private final ProtocolWiring parts = this.node.parts();

	private final FakePeer recipient = this.cluster.peer(2).answering();

	private final FakePeer subject = this.cluster.peer(3);

	@BeforeEach
	void addRecipient() {
		this.cluster.advance(MOMENT);
		adopt(rumor(uri(2), ALIVE, 1));
		this.parts.limiter().markValidated(uri(2));
	}

	@ParameterizedTest
	@EnumSource
	void noStatusOfATarantoolNodeIsSentToAnother(MemberStatus status) {
		assertThat(reported(status)).isEmpty();
	}

	@ParameterizedTest
	@EnumSource
	void everyExtensionWithholdsDeathsAndLeaves(MembershipExtension extension) {
		this.node.protocol().setOptions(with(extension));
		assertThat(reported(DEAD)).isEmpty();
		assertThat(reported(LEFT)).isEmpty();
	}

	@ParameterizedTest
	@EnumSource(names = { "ALIVE", "SUSPECT" })
	void membersThatCannotRecognizeEachOtherStillGossip(MemberStatus status) {
		this.node.protocol().setOptions(with(MembershipExtension.LOCAL_HEALTH));
		assertThat(reported(status)).containsOnly(status);
	}

	@ParameterizedTest
	@EnumSource
	void nothingChangesWithExtensionsOff(MemberStatus status) {
		this.node.protocol().setOptions(MembershipOptions.REFERENCE);
		assertThat(reported(status)).containsOnly(status);
	}

	@Test
	void pushPullEntriesAreWithheldEvenIfTheyDescribeTheRecipient() {
		List<Rumor> entries = List.of(rumor(uri(2), ALIVE, 9), rumor(uri(3), LEFT, 9));
		this.parts.limiter().send(uri(2), new Message.SyncRequest(uri(1), entries, List.of()));
		this.parts.limiter().send(uri(2), new Message.SyncAck(uri(1), entries, List.of()));
		this.parts.limiter().send(uri(2), new Message.SyncRange(uri(1), 0, 1, false, entries, List.of()));
		this.cluster.advance(MOMENT);
		assertThat(this.recipient.received()).hasSize(3).flatMap(Message::entries).isEmpty();
	}

	@Test
	void onlyGossipThatTheFilterEmptiedIsOmitted() {
		List<Rumor> withheld = List.of(rumor(uri(9), DEAD, 1));
		Message ping = new Message.Ping(uri(1), ProbeData.of(uri(1), uri(2), 1), withheld);
		Message emptyLeave = new Message.Leave(uri(1), List.of());
		for (Message message : List.of(new Message.Gossip(uri(1), withheld), new Message.Leave(uri(1), withheld), ping,
				emptyLeave)) {
			this.parts.limiter().send(uri(2), message);
			this.cluster.advance(MOMENT);
		}
		assertThat(this.recipient.received()).containsExactly(ping.withRumors(List.of()), emptyLeave);
	}

	@Test
	void aRefusalProbeIsFiltered() {
		Message ping = new Message.Ping(uri(1), ProbeData.of(uri(1), uri(2), 1), List.of(rumor(uri(3), DEAD, 1)));
		this.parts.limiter().probeRefusal(uri(2), ping, () -> {
		});
		this.cluster.advance(MOMENT);
		assertThat(this.recipient.last(Message.Ping.class).rumors()).isEmpty();
	}

	@Test
	void aMessageThatWaitedForAddressValidationIsFiltered() {
		FakePeer unvalidated = this.cluster.peer(4).answering();
		adopt(rumor(uri(4), ALIVE, 1));
		this.parts.limiter()
			.send(uri(4), new Message.SyncAck(uri(1), List.of(rumor(uri(3), LEFT, 1, payloadOfSize(1000))), List.of()));
		this.cluster.advance(MOMENT);
		assertThat(unvalidated.last(Message.SyncAck.class).entries()).isEmpty();
	}

	@ParameterizedTest
	@EnumSource(names = { "SUSPECT", "DEAD", "LEFT", "NON_DECRYPTABLE" })
	void theRecipientIsAskedToRefuteItsOwnStatus(MemberStatus status) {
		send(rumor(uri(2), status, 9));
		assertThat(this.recipient.last(Message.Leave.class).rumors()).containsExactly(rumor(uri(2), SUSPECT, 9));
	}

	@Test
	void theOtherRumorsOfAMessageStayInOrder() {
		Rumor first = adopt(SwimTestData.aliveJavaMember(4));
		Rumor second = adopt(SwimTestData.aliveJavaMember(5));
		send(first, rumor(uri(3), DEAD, 1), second);
		assertThat(this.recipient.last(Message.Leave.class).rumors()).containsExactly(first, second);
	}

	@Test
	void markLeftReachesTarantoolNodesWithoutAPayload() {
		adopt(rumor(uri(3), ALIVE, 1, payloadOfSize(50)));
		this.node.protocol().markLeft(uri(3));
		this.cluster.advance(MOMENT);
		assertThat(received()).containsOnly(LEFT);
		assertThat(this.recipient.received()).flatMap(Message::rumors)
			.noneMatch((rumor) -> rumor.content().containsKey("p"));
	}

	// Identifying Java members

	@Test
	void aJavaSubjectIsReportedDead() {
		adopt(rumor(uri(3), ALIVE, 1).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aJavaRecipientReceivesEverything() {
		adopt(rumor(uri(2), ALIVE, 2).with(JAVA));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aJavaRecipientThatIsNotAliveCountsAsATarantoolNode() {
		adopt(rumor(uri(2), DEAD, 2).with(JAVA));
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void aSubjectWhoseUriATarantoolNodeTookOverIsNotReported() {
		adopt(rumor(uri(3), ALIVE, 0).with(JAVA));
		this.subject.introduceTo(this.node);
		adopt(rumor(uri(3), ALIVE, 1));
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void aRecipientWhoseUriATarantoolNodeTookOverReceivesNothing() {
		adopt(rumor(uri(2), ALIVE, 2).with(JAVA));
		this.recipient.introduceTo(this.node);
		adopt(rumor(uri(2), ALIVE, 3));
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void relayedCapabilitiesWithoutABootIdProveNothing() {
		adopt(rumor(uri(3), ALIVE, 1)
			.with(RumorExtensionFields.ofSelf(Capability.GOSSIP.bit(), RumorExtensionFields.UNKNOWN)));
		assertThat(reported(DEAD)).isEmpty();
	}

	@Test
	void aDirectExchangeIdentifiesAJavaMemberWithoutABootId() {
		adopt(rumor(uri(3), ALIVE, 1));
		this.subject.introduceTo(this.node);
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aDirectExchangeThatConfirmsAnAnnouncementIdentifiesAJavaMemberToo() {
		int capabilities = Capability.GOSSIP.bit();
		adopt(rumor(uri(3), ALIVE, 1).with(RumorExtensionFields.ofSelf(capabilities, RumorExtensionFields.UNKNOWN)));
		this.parts.capabilities()
			.recordSourceAnnouncement(ProbeData.of(uri(3), uri(1), 1)
				.with(ProbeData.SOURCE_ANNOUNCEMENT, new CapabilityAnnouncement(capabilities, null, 0).toValue()));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	@Test
	void aTombstoneRemembersAJavaMember() {
		this.parts.table().departed().addTombstone(rumor(uri(3), DEAD, 1), true);
		this.parts.table().departed().rejectIfTombstoned(rumor(uri(3), ALIVE, 1));
		assertThat(reported(DEAD)).containsOnly(DEAD);
	}

	private Rumor adopt(Rumor rumor) {
		this.parts.table().apply(rumor, SwimTestData.EVIDENCE);
		return rumor;
	}

	/** Sends a rumor about the subject, and returns what the recipient has received. */
	private List<MemberStatus> reported(MemberStatus status) {
		send(adopt(rumor(uri(3), status, 1)));
		return received();
	}

	private void send(Rumor... rumors) {
		this.parts.limiter().send(uri(2), new Message.Leave(uri(1), List.of(rumors)));
		this.cluster.advance(MOMENT);
	}

	private List<MemberStatus> received() {
		return this.recipient.received()
			.stream()
			.flatMap((message) -> Stream.concat(message.rumors().stream(), message.entries().stream()))
			.filter((rumor) -> rumor.uri().equals(uri(3)))
			.map(Rumor::status)
			.toList();
	}

	private static MembershipOptions with(MembershipExtension extension) {
		return MembershipOptions.REFERENCE.toBuilder()
			.extensions(Set.of(extension))
			.protocolPeriod(Duration.ofMinutes(1))
			.antiEntropyPeriod(Duration.ofMinutes(10))
			.suspectTimeout(Duration.ofMinutes(10))
			.build();
	}

}

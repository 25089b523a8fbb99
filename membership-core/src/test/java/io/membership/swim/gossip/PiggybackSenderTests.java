package io.membership.swim.gossip;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

import io.membership.DropReason;
import io.membership.EncryptionKey;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.VirtualSwimCluster;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.SendResult;
import io.membership.test.ManualClock;
import io.membership.test.TestSeeds;
import io.membership.wire.encryption.PacketCipher;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.payloadOfSize;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static io.membership.swim.SwimTestData.urisOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests which rumors {@link PiggybackSender} piggybacks on a message, and how many fit.
 */
class PiggybackSenderTests {

	private static final MemberUri SELF = uri(1);

	private static final MemberUri PEER = uri(2);

	private final List<Message> sent = new ArrayList<>();

	private final List<Integer> sizes = new ArrayList<>();

	private SendResult result = SendResult.SENT;

	private final VirtualEnvironment environment = new VirtualEnvironment(new ManualClock(),
			new SplittableRandom(TestSeeds.vary(3)), this::recordSend);

	private MembershipOptions options = MembershipOptions.REFERENCE;

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> this.options, SELF);

	private final MemberTable table = this.context.table();

	private final RumorDisseminator dissemination = this.context.newDissemination();

	private final PiggybackSender messenger = this.context.newPiggybackSender(this.dissemination);

	private SendResult recordSend(MemberUri to, Message message, byte[] packet) {
		this.sent.add(message);
		this.sizes.add(packet.length);
		return this.result;
	}

	@BeforeEach
	void addLocalMember() {
		this.table.apply(rumor(SELF, MemberStatus.ALIVE, 1, payload("me", 1)), EVIDENCE);
	}

	@Nested
	class RumorAboutTheRecipient {

		@Test
		void comesFirst() {
			addToTable(2, 9);
			assertThat(pingPeer().get(0)).isEqualTo(alive(2));
		}

		@Test
		void hasNoPayload() {
			addToTable(rumor(PEER, MemberStatus.ALIVE, 3, payload("k", "v")));
			assertThat(pingPeer().get(0).payload()).isNull();
		}

		@Test
		void reportsADeadRecipientAsDead() {
			addToTable(rumor(PEER, MemberStatus.DEAD, 3));
			assertThat(pingPeer().get(0)).isEqualTo(rumor(PEER, MemberStatus.DEAD, 3));
		}

		@Test
		void isThePendingRumorIfThereIsOne() {
			Rumor pending = rumor(PEER, MemberStatus.SUSPECT, 3).withTimeToLive(4);
			addToTable(pending);
			pending(pending);
			assertThat(pingPeer().get(0)).isEqualTo(pending.withTimeToLive(3));
		}

		/**
		 * The recipient must get its current status. Otherwise, it could not refute a
		 * suspicion that is no longer being gossiped.
		 */
		@Test
		void isNotAPendingRumorThatIsOutdated() {
			pending(rumor(PEER, MemberStatus.ALIVE, 3).withTimeToLive(4));
			addToTable(rumor(PEER, MemberStatus.SUSPECT, 3));
			assertThat(pingPeer().get(0)).isEqualTo(rumor(PEER, MemberStatus.SUSPECT, 3));
		}

		/**
		 * The recipient already knows its own payload, and sending it could leave no room
		 * for other rumors.
		 */
		@Test
		void hasNoPayloadEvenIfThePendingRumorHasOne() {
			PiggybackSenderTests.this.options = VirtualSwimCluster.MINIMAL_EXTENSIONS;
			Rumor pending = rumor(PEER, MemberStatus.ALIVE, 3, payloadOfSize(1000)).withTimeToLive(4);
			addToTable(pending);
			pending(pending);
			pending(rumor(uri(9), MemberStatus.ALIVE, 3, payloadOfSize(1000)).withTimeToLive(4));
			assertThat(pingPeer()).extracting(Rumor::uri, (event) -> event.payload() != null)
				.containsExactly(tuple(PEER, false), tuple(SELF, true), tuple(uri(9), true));
		}

		@Test
		void countsAsATransmissionOfThePendingRumor() {
			addToTable(2);
			pending(alive(2).withTimeToLive(1));
			pingPeer();
			assertThat(PiggybackSenderTests.this.dissemination.size()).isZero();
		}

		@Test
		void isOmittedForANonMember() {
			assertThat(urisOf(pingPeer())).containsExactly(SELF);
		}

		@Test
		void isNotWrittenTwiceForThisNodeItself() {
			assertThat(ping(SELF)).containsExactly(rumor(SELF, MemberStatus.ALIVE, 1));
		}

	}

	@Nested
	class RumorAboutThisNode {

		@Test
		void comesSecond() {
			addToTable(2, 9);
			assertThat(pingPeer().get(1)).isEqualTo(rumor(SELF, MemberStatus.ALIVE, 1, payload("me", 1)));
		}

		@Test
		void isItsPendingRumorIfThereIsOne() {
			Rumor pending = rumor(SELF, MemberStatus.ALIVE, 1, payload("me", 1)).withTimeToLive(2);
			addToTable(2, 9);
			pending(pending);
			assertThat(pingPeer().get(1)).isEqualTo(pending.withTimeToLive(1));
		}

		@Test
		void omitsAPayloadThatDoesNotFit() {
			addToTable(2);
			addToTable(rumor(SELF, MemberStatus.ALIVE, 2, payloadOfSize(1500)));
			assertThat(pingPeer()).containsExactly(alive(2), rumor(SELF, MemberStatus.ALIVE, 2));
		}

		@Test
		void omitsAPendingPayloadThatDoesNotFit() {
			addToTable(2);
			Rumor tooLarge = rumor(SELF, MemberStatus.ALIVE, 2, payloadOfSize(1500)).withTimeToLive(5);
			addToTable(tooLarge);
			pending(tooLarge);
			assertThat(pingPeer()).containsExactly(alive(2), rumor(SELF, MemberStatus.ALIVE, 2));
		}

	}

	@Nested
	class PendingRumors {

		@Test
		void comeBeforeFiller() {
			addToTable(2, 12);
			pending(alive(7).withTimeToLive(2));
			pending(alive(5).withTimeToLive(2));
			assertThat(urisOf(pingPeer()).subList(0, 4)).containsExactly(PEER, SELF, uri(7), uri(5));
		}

		@Test
		void areSentWithADecrementedTimeToLive() {
			addToTable(2, 3);
			pending(alive(3).withTimeToLive(4));
			assertThat(pingPeer().get(2).timeToLive()).isEqualTo(3);
		}

		@Test
		void includeRumorsAboutNonMembers() {
			pending(rumor(uri(9), MemberStatus.DEAD, 1).withTimeToLive(2));
			assertThat(urisOf(pingPeer())).containsExactly(SELF, uri(9));
		}

		@Test
		void areUsedUpByMessagesToAnyRecipient() {
			pending(rumor(uri(9), MemberStatus.DEAD, 1).withTimeToLive(2));
			ping(SELF);
			pingPeer();
			assertThat(PiggybackSenderTests.this.dissemination.size()).isZero();
		}

		@Test
		void areNotUsedUpByAMessageThatCouldNotBeSent() {
			Rumor pending = rumor(uri(9), MemberStatus.DEAD, 1).withTimeToLive(2);
			pending(pending);
			PiggybackSenderTests.this.result = SendResult.UNRESOLVABLE;
			pingPeer();
			assertThat(PiggybackSenderTests.this.dissemination.queuedRumorAbout(uri(9)).rumor()).isEqualTo(pending);
		}

		@Test
		void areNotUsedUpIfTheyDoNotFit() {
			Rumor pending = rumor(uri(9), MemberStatus.DEAD, 1, payloadOfSize(1450)).withTimeToLive(2);
			pending(pending);
			pingPeer();
			assertThat(PiggybackSenderTests.this.dissemination.queuedRumorAbout(uri(9)).rumor()).isEqualTo(pending);
		}

		@Test
		void thatNeverFitDoNotHoldUpOthers() {
			PiggybackSenderTests.this.options = VirtualSwimCluster.MINIMAL_EXTENSIONS;
			for (int i = 11; i <= 20; i++) {
				pending(rumor(uri(i), MemberStatus.DEAD, 1, payloadOfSize(1450)).withTimeToLive(1000));
			}
			pending(rumor(uri(8), MemberStatus.DEAD, 1).withTimeToLive(1));
			for (int i = 0; i < 5; i++) {
				pingPeer();
			}
			assertThat(PiggybackSenderTests.this.sent)
				.anySatisfy((message) -> assertThat(urisOf(message.rumors())).contains(uri(8)));
		}

		@Test
		void letSmallerOnesPassIfTheyDoNotFit() {
			PiggybackSenderTests.this.options = VirtualSwimCluster.MINIMAL_EXTENSIONS;
			pending(rumor(uri(9), MemberStatus.DEAD, 1, payloadOfSize(1450)).withTimeToLive(2));
			pending(rumor(uri(8), MemberStatus.DEAD, 1).withTimeToLive(2));
			assertThat(urisOf(pingPeer())).containsExactly(SELF, uri(8));
		}

	}

	@Nested
	class Filler {

		@Test
		void containsAllOtherMembersWithoutTimeToLive() {
			addToTable(2, 9);
			List<Rumor> filler = pingPeer().subList(2, 9);
			assertThat(filler).containsExactlyInAnyOrder(alive(3), alive(4), alive(5), alive(6), alive(7), alive(8),
					alive(9));
		}

		@Test
		void hasPayloads() {
			addToTable(2);
			Rumor rich = rumor(uri(3), MemberStatus.DEAD, 4, payload("k", "v"));
			addToTable(rich);
			assertThat(pingPeer().get(2)).isEqualTo(rich);
		}

		@Test
		void isShuffledForEachMessage() {
			addToTable(2, 40);
			assertThat(urisOf(pingPeer())).isNotEqualTo(urisOf(pingPeer()));
		}

		@Test
		void eventuallyIncludesEveryMember() {
			addToTable(2, 200);
			HashSet<MemberUri> named = new HashSet<>();
			for (int i = 0; i < 40; i++) {
				named.addAll(urisOf(pingPeer()));
			}
			assertThat(named).hasSize(200);
		}

		@Test
		void isNotInAForwardedPing() {
			addToTable(2, 9);
			pending(alive(4).withTimeToLive(2));
			PiggybackSenderTests.this.messenger.forwardPing(PEER, data());
			assertThat(urisOf(lastSent().rumors())).containsExactly(PEER, SELF, uri(4));
		}

		@Test
		void isNotInAForwardedAck() {
			addToTable(2, 9);
			PiggybackSenderTests.this.messenger.forwardAck(PEER, data());
			assertThat(urisOf(lastSent().rumors())).containsExactly(PEER, SELF);
		}

		@Test
		void isInAnAck() {
			addToTable(2, 9);
			PiggybackSenderTests.this.messenger.ack(PEER, data());
			assertThat(lastSent().rumors()).hasSize(9);
		}

	}

	@Nested
	class OverIpv6 {

		@Test
		void packetsAreNotFragmented() {
			PiggybackSenderTests.this.environment.useIpv6();
			addToTable(2, 300);
			pingPeer();
			assertThat(lastSize()).isBetween(1452 - 15, 1452);
		}

		@Test
		void acceptedPayloadIsSentEvenIfItIsFragmented() {
			PiggybackSenderTests.this.environment.useIpv6();
			addToTable(2);
			pingPeer();
			addToTable(rumor(SELF, MemberStatus.ALIVE, 2, payloadOfSize(1462 - lastSize())));
			assertThat(pingPeer()).anyMatch((event) -> event.uri().equals(SELF) && event.payload() != null);
			assertThat(lastSize()).isBetween(1453, 1472);
		}

	}

	@Nested
	class SizeLimit {

		@ParameterizedTest
		@ValueSource(ints = { 256, 257, 300, 511, 512, 700, 1000, 1471, 1472 })
		void isRespectedAndFullyUsed(int limit) {
			PiggybackSenderTests.this.options = options(limit);
			addToTable(2, 200);
			for (int i = 0; i < 50; i++) {
				pingPeer();
			}
			int oneEvent = 15;
			assertThat(PiggybackSenderTests.this.sizes)
				.allSatisfy((size) -> assertThat(size).isBetween(limit - oneEvent, limit));
		}

		@Test
		void isRespectedWhenTheSixteenthRumorEnlargesTheArrayHeader() {
			addToTable(2, 40);
			for (int limit = 256; limit < 420; limit++) {
				PiggybackSenderTests.this.options = options(limit);
				pingPeer();
				assertThat(lastSize()).isLessThanOrEqualTo(limit);
			}
			assertThat(PiggybackSenderTests.this.sent).extracting((message) -> message.rumors().size())
				.contains(15, 16, 17);
		}

		@Test
		void isFilledExactlyWherePayloadsPermit() {
			addToTable(2);
			for (int size = 1200; size < 1500; size++) {
				Rumor padded = rumor(uri(3), MemberStatus.ALIVE, size, payloadOfSize(size));
				addToTable(padded);
				pingPeer();
			}
			assertThat(PiggybackSenderTests.this.sizes).contains(1472).allMatch((size) -> size <= 1472);
		}

		@ParameterizedTest
		@ValueSource(ints = { 256, 300, 1471, 1472 })
		void countsEncryptedBytes(int limit) {
			PiggybackSenderTests.this.options = options(limit);
			PiggybackSenderTests.this.environment.setEncryption(PacketCipher.aes256Cbc(EncryptionKey.of("secret")));
			addToTable(2, 200);
			for (int i = 0; i < 20; i++) {
				pingPeer();
			}
			int oneEventAndPadding = 15 + 16;
			assertThat(PiggybackSenderTests.this.sizes)
				.allSatisfy((size) -> assertThat(size).isBetween(limit - oneEventAndPadding, limit));
		}

		@Test
		void isKeptWithManyPendingRumors() {
			addToTable(2, 200);
			for (int i = 3; i <= 200; i++) {
				pending(alive(i).withTimeToLive(1 + i % 7));
			}
			while (PiggybackSenderTests.this.dissemination.size() > 0) {
				pingPeer();
			}
			assertThat(PiggybackSenderTests.this.sizes).allMatch((size) -> size <= 1472);
		}

		@Test
		void includesEchoedProbeData() {
			addToTable(2, 200);
			ProbeData large = new ProbeData(PEER, SELF, 1, 2, Map.of("extra", "x".repeat(1300)));
			PiggybackSenderTests.this.messenger.ack(PEER, large);
			assertThat(lastSize()).isLessThanOrEqualTo(1472);
		}

	}

	@Nested
	class GossipMessage {

		@BeforeEach
		void enableGossip() {
			PiggybackSenderTests.this.options = MembershipOptions.REFERENCE.toBuilder()
				.extensions(Set.of(MembershipExtension.GOSSIP))
				.build();
		}

		@Test
		void containsOnlyPendingRumors() {
			addToTable(2, 9);
			pending(alive(4).withTimeToLive(9));
			pending(alive(5).withTimeToLive(1));
			assertThat(rumors()).containsExactly(alive(5).withTimeToLive(1), alive(4).withTimeToLive(1));
		}

		@Test
		void beginsWithTheRumorThatTheRecipientCanRefute() {
			addToTable(2, 9);
			pending(rumor(PEER, MemberStatus.SUSPECT, 1).withTimeToLive(3));
			pending(alive(4).withTimeToLive(9));
			assertThat(urisOf(rumors())).containsExactly(PEER, uri(4));
		}

		@Test
		void countsAsATransmission() {
			addToTable(2);
			pending(alive(4).withTimeToLive(1));
			for (int i = 0; i < 6; i++) {
				rumors();
			}
			assertThat(PiggybackSenderTests.this.dissemination.size()).isZero();
		}

		@Test
		void doesNotCountAsATransmissionIfSendingFails() {
			addToTable(2);
			pending(alive(4).withTimeToLive(1));
			PiggybackSenderTests.this.result = SendResult.UNRESOLVABLE;
			for (int i = 0; i < 6; i++) {
				rumors();
			}
			assertThat(PiggybackSenderTests.this.dissemination.size()).isOne();
		}

		@Test
		void fillsThePacket() {
			addToTable(2, 300);
			for (int i = 3; i <= 300; i++) {
				pending(alive(i).withTimeToLive(5));
			}
			rumors();
			assertThat(lastSize()).isBetween(1472 - 15, 1472);
		}

		@Test
		void carriesDifferentRumorsInConsecutivePackets() {
			addToTable(2, 300);
			for (int i = 3; i <= 300; i++) {
				pending(alive(i).withTimeToLive(5));
			}
			assertThat(urisOf(rumors())).doesNotContainAnyElementsOf(urisOf(rumors()));
		}

		@Test
		void dropsAndCountsARumorThatFitsNoPacket() {
			addToTable(2);
			pending(rumor(uri(9), MemberStatus.ALIVE, 1, payloadOfSize(1500)).withTimeToLive(2));
			PiggybackSenderTests.this.dissemination.gossip(PEER);
			assertThat(PiggybackSenderTests.this.sent).isEmpty();
			assertThat(PiggybackSenderTests.this.dissemination.size()).isZero();
			assertThat(PiggybackSenderTests.this.environment.counts().dropped()).containsExactly(DropReason.TOO_LARGE);
		}

		@Test
		void keepsARumorThatFitsAPacketOfItsOwn() {
			addToTable(2);
			Rumor large = rumor(uri(9), MemberStatus.ALIVE, 1, payloadOfSize(1440)).withTimeToLive(1);
			pending(large);
			pending(alive(4).withTimeToLive(1));
			assertThat(rumors()).containsExactly(alive(4).withTimeToLive(1));
			assertThat(rumors()).containsExactly(large);
		}

		@Test
		void messagesToThisNodeCarryNoPendingRumors() {
			addToTable(2, 9);
			Rumor pending = alive(4).withTimeToLive(3);
			pending(pending);
			ping(SELF);
			PiggybackSenderTests.this.messenger.ack(SELF, data());
			assertThat(PiggybackSenderTests.this.sent)
				.allSatisfy((message) -> assertThat(message.rumors()).doesNotContain(pending.withTimeToLive(2)));
		}

		@Test
		void messagesToThisNodeDoNotCountAsTransmissions() {
			addToTable(2);
			pending(rumor(SELF, MemberStatus.ALIVE, 1, payload("me", 1)).withTimeToLive(3));
			for (int i = 0; i < 5; i++) {
				ping(SELF);
			}
			for (int i = 0; i < 6; i++) {
				assertThat(PiggybackSenderTests.this.dissemination.size()).isOne();
				pingPeer();
			}
			assertThat(PiggybackSenderTests.this.dissemination.size()).isZero();
		}

		private List<Rumor> rumors() {
			PiggybackSenderTests.this.dissemination.gossip(PEER);
			return lastSent().rumors();
		}

	}

	@Test
	void noMemberIsNamedTwice() {
		addToTable(2, 60);
		for (int i = 1; i <= 60; i += 3) {
			pending(alive(i).withTimeToLive(3));
		}
		for (int i = 0; i < 10; i++) {
			assertThat(urisOf(pingPeer())).doesNotHaveDuplicates();
		}
	}

	@Test
	void theSenderIsThisNode() {
		pingPeer();
		assertThat(lastSent().sender()).isEqualTo(SELF);
	}

	@Test
	void sendResultIsReturned() {
		this.result = SendResult.UNRESOLVABLE;
		assertThat(this.messenger.ping(PEER, data())).isEqualTo(SendResult.UNRESOLVABLE);
	}

	private void addToTable(int number) {
		addToTable(alive(number));
	}

	private void addToTable(int first, int last) {
		for (int i = first; i <= last; i++) {
			addToTable(i);
		}
	}

	private void addToTable(Rumor rumor) {
		this.table.apply(rumor, EVIDENCE);
	}

	private void pending(Rumor rumor) {
		this.dissemination.add(rumor);
	}

	private List<Rumor> pingPeer() {
		return ping(PEER);
	}

	private List<Rumor> ping(MemberUri to) {
		this.messenger.ping(to, data());
		return lastSent().rumors();
	}

	private static ProbeData data() {
		return ProbeData.of(SELF, PEER, 1_700_000_000_000_000L);
	}

	private static MembershipOptions options(int maxPacketSize) {
		return MembershipOptions.REFERENCE.toBuilder().maxPacketSize(maxPacketSize).build();
	}

	private Message lastSent() {
		return this.sent.get(this.sent.size() - 1);
	}

	private int lastSize() {
		return this.sizes.get(this.sizes.size() - 1);
	}

}

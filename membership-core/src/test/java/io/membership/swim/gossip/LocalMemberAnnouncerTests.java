package io.membership.swim.gossip;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import io.membership.EncryptionKey;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.SendResult;
import io.membership.test.ManualClock;
import io.membership.test.TestSeeds;
import io.membership.wire.encryption.PacketCipher;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EMPTY;
import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/**
 * Tests how {@link LocalMemberAnnouncer} announces this node and its payload.
 */
class LocalMemberAnnouncerTests {

	private static final MemberUri SELF = uri(1);

	private final List<Message> sent = new ArrayList<>();

	private final VirtualEnvironment environment = new VirtualEnvironment(new ManualClock(),
			new SplittableRandom(TestSeeds.vary(3)), this::recordSend);

	private MembershipOptions options = MembershipOptions.REFERENCE;

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> this.options, SELF);

	private final MemberTable table = this.context.table();

	private final RumorDisseminator dissemination = this.context.newDissemination();

	private final LocalMemberAnnouncer self = this.context.newLocalMember(this.dissemination);

	private SendResult recordSend(MemberUri to, Message message, byte[] packet) {
		this.sent.add(message);
		return SendResult.SENT;
	}

	@BeforeEach
	void addLocalMember() {
		this.self.announceAlive(1, EMPTY);
	}

	@Test
	void startupQueuesAnAliveRumor() {
		assertThat(this.dissemination.queuedRumorAbout(SELF).rumor())
			.isEqualTo(new Rumor(SELF, MemberStatus.ALIVE, 1, EMPTY, Double.NEGATIVE_INFINITY));
	}

	@Test
	void payloadChangeRaisesTheIncarnation() {
		set("k", "v");
		assertThat(this.table.self().incarnation()).isEqualTo(2);
	}

	@Test
	void payloadChangeQueuesARumorWithTheWholePayload() {
		set("k", "v");
		set("l", 1);
		assertThat(this.dissemination.queuedRumorAbout(SELF).rumor())
			.isEqualTo(new Rumor(SELF, MemberStatus.ALIVE, 3, payload("k", "v").with(Map.of("l", 1)), 2));
	}

	@Test
	void settingAnEqualValueChangesNothing() {
		set("k", List.of(1, 2));
		set("k", List.of(1, 2));
		assertThat(this.table.self().incarnation()).isEqualTo(2);
	}

	@Test
	void nullValueRemovesTheKey() {
		set("k", "v");
		set("k", null);
		assertThat(this.self.payload()).isEqualTo(EMPTY);
	}

	@Test
	void removingAMissingKeyChangesNothing() {
		set("k", null);
		assertThat(this.table.self().incarnation()).isEqualTo(1);
	}

	@Test
	void payloadChangeKeepsTheSuspectStatus() {
		this.table.apply(rumor(SELF, MemberStatus.SUSPECT, 1), EVIDENCE);
		set("k", "v");
		assertThat(this.table.self().status()).isEqualTo(MemberStatus.SUSPECT);
	}

	@Test
	void theLargestPayloadThatIsAcceptedFitsAnAckToAMemberWithALongUri() {
		MemberUri longest = MemberUri.of("a-host-with-a-long-name-9.example.org", 65535);
		this.table.apply(rumor(longest, MemberStatus.NON_DECRYPTABLE, Rumor.MAX_INCARNATION), EVIDENCE);
		this.table.apply(rumor(SELF, MemberStatus.ALIVE, Rumor.MAX_INCARNATION - 1), EVIDENCE);
		set("k", "x".repeat(largestAcceptedLength()));
		PiggybackSender messenger = this.context.newPiggybackSender(this.dissemination);
		messenger.ack(longest, new ProbeData(longest, SELF, Long.MAX_VALUE, Long.MAX_VALUE, Map.of()));
		assertThat(this.sent.get(0).rumors().get(1).payload()).isEqualTo(this.self.payload());
	}

	@Test
	void payloadLimitIsIndependentOfOtherMembersUris() {
		int before = largestAcceptedLength();
		this.table.apply(rumor(MemberUri.of("x".repeat(250), 65535), MemberStatus.ALIVE, 1), EVIDENCE);
		assertThat(largestAcceptedLength()).isEqualTo(before);
	}

	@Test
	void oversizedPayloadIsRejectedWithSizeAndLimit() {
		assertThatIllegalArgumentException().isThrownBy(() -> set("k", "x".repeat(1500)))
			.withMessageMatching("The payload is \\d+ bytes too large: its packet needs 16\\d\\d bytes, but only"
					+ " 1472 bytes are available with a maximum packet size of 1472 bytes");
	}

	@Test
	void encryptionReducesThePayloadLimit() {
		int plain = largestAcceptedLength();
		this.environment.setEncryption(PacketCipher.aes256Cbc(EncryptionKey.of("secret")));
		assertThat(largestAcceptedLength()).isEqualTo(plain - 1);
	}

	@Test
	void rejectedPayloadChangesNothing() {
		set("k", "v");
		assertThatIllegalArgumentException().isThrownBy(() -> set("l", "x".repeat(1500)));
		assertThat(List.of(this.self.payload().toMap(), this.table.self().incarnation()))
			.containsExactly(Map.of("k", "v"), 2L);
	}

	@Test
	void payloadChangeAtTheMaximumIncarnationIsRejected() {
		this.table.apply(rumor(SELF, MemberStatus.ALIVE, Rumor.MAX_INCARNATION), EVIDENCE);
		assertThatIllegalStateException().isThrownBy(() -> set("k", "v"));
	}

	@Test
	void valueOfAnUnknownTypeIsRejectedWithItsKey() {
		assertThatIllegalArgumentException().isThrownBy(() -> set("k", new Object()))
			.withMessageContaining("payload[k]");
	}

	@Test
	void payloadAtTheLimitIsAccepted() {
		int length = largestAcceptedLength();
		assertThatNoException().isThrownBy(() -> this.self.checkFits(payload("k", "x".repeat(length))));
	}

	@Test
	void accusationIsRefutedOnceAlthoughUpdatesHaveSupersededIt() {
		set("k", "v");
		set("k", "w");
		this.options = MembershipOptions.DEFAULTS;
		this.self.refuteIfWrong(rumor(SELF, MemberStatus.DEAD, 1), EVIDENCE);
		assertThat(this.table.self().incarnation()).isEqualTo(4);
		assertThat(this.context.health().multiplier()).isEqualTo(2);
		set("k", "x");
		this.self.refuteIfWrong(rumor(SELF, MemberStatus.DEAD, 3), EVIDENCE);
		assertThat(this.table.self().incarnation()).isEqualTo(5);
		assertThat(this.context.health().multiplier()).isEqualTo(2);
	}

	@Test
	void repeatedStateIsQueuedAsARecentUpdate() {
		set("k", "v");
		this.dissemination.removeAll((_) -> true);
		this.self.repeatOwnState();
		assertThat(this.dissemination.queuedRumorAbout(SELF).rumor())
			.isEqualTo(new Rumor(SELF, MemberStatus.ALIVE, 2, payload("k", "v"), 2));
	}

	@Test
	void outdatedAccusationIsIgnoredInTarantoolMode() {
		set("k", "v");
		this.self.refuteIfWrong(rumor(SELF, MemberStatus.DEAD, 1), EVIDENCE);
		assertThat(this.table.self().incarnation()).isEqualTo(2);
	}

	private int largestAcceptedLength() {
		int length = 1472;
		while (true) {
			try {
				this.self.checkFits(payload("k", "x".repeat(length)));
				return length;
			}
			catch (IllegalArgumentException _) {
				length--;
			}
		}
	}

	private void set(String key, @Nullable Object value) {
		this.self.updatePayload(Collections.singletonMap(key, value));
	}

}

package io.membership.swim.sync;

import java.util.ArrayList;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.packet.MemberListDigest;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.state.MemberTable;
import io.membership.wire.PacketCodec;
import io.membership.wire.encryption.PacketCipher;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.payloadOfSize;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link PushPullExchange} splits the members of one hash range across several
 * packets.
 */
class RangePackingTests {

	private static final MemberListDigest.Range ALL = new MemberListDigest.Range(0, MemberListDigest.MAX_HASH);

	private static final int LIMIT = 1472;

	private final PacketCodec codec = new PacketCodec(PacketCipher.none());

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> MembershipOptions.DEFAULTS,
			uri(1));

	private final MemberTable table = this.context.table();

	@Test
	void fewMembersFitInOnePacket() {
		addMembers(3);
		List<Message.SyncRange> packets = pack(ALL);
		assertThat(packets).singleElement().satisfies((packet) -> {
			assertThat(packet.entries()).hasSize(3);
			assertThat(packet.from()).isZero();
			assertThat(packet.to()).isEqualTo(MemberListDigest.MAX_HASH);
			assertThat(packet.complete()).isTrue();
			assertThat(packet.sender()).isEqualTo(uri(1));
		});
	}

	@Test
	void emptyRangeIsSent() {
		assertThat(pack(ALL)).singleElement().satisfies((packet) -> assertThat(packet.entries()).isEmpty());
	}

	@Test
	void packetsAreFilledUpToTheLimit() {
		addMembers(1000);
		List<Message.SyncRange> packets = pack(ALL);
		List<Integer> sizes = packets.stream().map((packet) -> this.codec.encode(packet).length).toList();
		assertThat(sizes).hasSizeGreaterThan(5).allMatch((size) -> size <= LIMIT);
		assertThat(sizes.subList(0, sizes.size() - 1)).allMatch((size) -> size > LIMIT - 40);
	}

	@Test
	void packetsCoverTheRangeWithoutGapsAndContainAllItsMembers() {
		addMembers(1000);
		MemberListDigest.Range range = new MemberListDigest.Range(1L << 60, -(1L << 60));
		MemberListDigest view = this.table.gossipSnapshot();
		long next = range.from();
		List<Rumor> sent = new ArrayList<>();
		for (Message.SyncRange packet : pack(range)) {
			assertThat(packet.from()).isEqualTo(next);
			assertThat(packet.entries()).isEqualTo(view.within(new MemberListDigest.Range(packet.from(), packet.to()))
				.stream()
				.map(MemberListDigest.Entry::known)
				.toList());
			next = packet.to() + 1;
			sent.addAll(packet.entries());
		}
		assertThat(next - 1).isEqualTo(range.to());
		assertThat(sent).hasSize(view.within(range).size()).hasSizeGreaterThan(500);
	}

	@Test
	void onlyASingleEntryPacketMayBeFragmented() {
		addMembers(1000);
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 3, payloadOfSize(1400)), EVIDENCE);
		this.environment.useIpv6();
		List<Message.SyncRange> packets = pack(ALL);
		assertThat(packets)
			.allMatch((packet) -> this.codec.encode(packet).length <= ((packet.entries().size() == 1) ? LIMIT : 1452));
		assertThat(packets).flatMap(Message.SyncRange::entries)
			.hasSize(1000)
			.anyMatch((entry) -> entry.payload() != null);
	}

	@Test
	void payloadsAreIncludedAndCountTowardTheLimit() {
		for (int i = 1; i <= 10; i++) {
			this.table.apply(rumor(uri(i), MemberStatus.ALIVE, 1, payloadOfSize(600)), EVIDENCE);
		}
		assertThat(pack(ALL)).hasSize(5)
			.allSatisfy((packet) -> assertThat(this.codec.encode(packet)).hasSizeLessThanOrEqualTo(LIMIT))
			.flatMap(Message.SyncRange::entries)
			.hasSize(10)
			.allMatch((entry) -> entry.payload() != null);
	}

	@Test
	void payloadThatFitsNoPacketIsOmitted() {
		addMembers(3);
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 2, payloadOfSize(1470)), EVIDENCE);
		List<Message.SyncRange> packets = pack(ALL);
		assertThat(packets).flatMap(Message.SyncRange::entries)
			.hasSize(3)
			.contains(rumor(uri(2), MemberStatus.ALIVE, 2));
		assertThat(packets)
			.allSatisfy((packet) -> assertThat(this.codec.encode(packet)).hasSizeLessThanOrEqualTo(LIMIT));
	}

	private void addMembers(int members) {
		for (int i = 1; i <= members; i++) {
			this.table.apply(rumor(uri(i), MemberStatus.ALIVE, i), EVIDENCE);
		}
	}

	private List<Message.SyncRange> pack(MemberListDigest.Range range) {
		return this.context.newPushPullExchange().pack(uri(2), range, true, this.table.gossipSnapshot().within(range));
	}

}

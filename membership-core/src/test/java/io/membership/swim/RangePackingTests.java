package io.membership.swim;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import io.membership.MemberStatus;
import io.membership.MembershipOptions;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.ViewDigest;
import io.membership.wire.DatagramCodec;
import io.membership.wire.Sealing;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.payloadOfSize;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link ViewExchange} splits a hash range of members into packets.
 */
class RangePackingTests {

	private static final ViewDigest.Range ALL = new ViewDigest.Range(0, ViewDigest.HIGHEST);

	private static final int LIMIT = 1472;

	private final DatagramCodec codec = new DatagramCodec(Sealing.none());

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final ProtocolFixture context = Unwired.context(this.environment, () -> MembershipOptions.DEFAULTS, uri(1));

	private final MemberTable table = this.context.table();

	@Test
	void fewMembersFitInOnePacket() {
		know(3);
		List<Message.SyncRange> datagrams = pack(ALL);
		assertThat(datagrams).singleElement().satisfies((datagram) -> {
			assertThat(datagram.entries()).hasSize(3);
			assertThat(datagram.from()).isZero();
			assertThat(datagram.to()).isEqualTo(ViewDigest.HIGHEST);
			assertThat(datagram.complete()).isTrue();
			assertThat(datagram.sender()).isEqualTo(uri(1));
		});
	}

	@Test
	void emptyRangeIsSent() {
		assertThat(pack(ALL)).singleElement().satisfies((datagram) -> assertThat(datagram.entries()).isEmpty());
	}

	@Test
	void packetsAreFilledUpToTheLimit() {
		know(1000);
		List<Message.SyncRange> datagrams = pack(ALL);
		List<Integer> sizes = datagrams.stream().map((datagram) -> this.codec.encode(datagram).length).toList();
		assertThat(sizes).hasSizeGreaterThan(5).allMatch((size) -> size <= LIMIT);
		assertThat(sizes.subList(0, sizes.size() - 1)).allMatch((size) -> size > LIMIT - 40);
	}

	@Test
	void packetsCoverTheRangeWithoutGapsAndContainAllItsMembers() {
		know(1000);
		ViewDigest.Range range = new ViewDigest.Range(1L << 60, -(1L << 60));
		ViewDigest view = this.table.told();
		long next = range.from();
		List<Rumor> told = new ArrayList<>();
		for (Message.SyncRange datagram : pack(range)) {
			assertThat(datagram.from()).isEqualTo(next);
			assertThat(datagram.entries()).isEqualTo(view.within(new ViewDigest.Range(datagram.from(), datagram.to()))
				.stream()
				.map(ViewDigest.Entry::known)
				.toList());
			next = datagram.to() + 1;
			told.addAll(datagram.entries());
		}
		assertThat(next - 1).isEqualTo(range.to());
		assertThat(told).hasSize(view.within(range).size()).hasSizeGreaterThan(500);
	}

	@Test
	void onlyASingleEntryPacketMayBeFragmented() {
		know(1000);
		this.table.adopt(rumor(uri(2), MemberStatus.ALIVE, 3, payloadOfSize(1400)), EVIDENCE);
		this.environment.speakIpv6();
		List<Message.SyncRange> datagrams = pack(ALL);
		assertThat(datagrams).allMatch(
				(datagram) -> this.codec.encode(datagram).length <= ((datagram.entries().size() == 1) ? LIMIT : 1452));
		assertThat(datagrams).flatMap(Message.SyncRange::entries)
			.hasSize(1000)
			.anyMatch((entry) -> entry.payload() != null);
	}

	@Test
	void payloadsAreIncludedAndCountTowardTheLimit() {
		for (int i = 1; i <= 10; i++) {
			this.table.adopt(rumor(uri(i), MemberStatus.ALIVE, 1, payloadOfSize(600)), EVIDENCE);
		}
		assertThat(pack(ALL)).hasSize(5)
			.allSatisfy((datagram) -> assertThat(this.codec.encode(datagram)).hasSizeLessThanOrEqualTo(LIMIT))
			.flatMap(Message.SyncRange::entries)
			.hasSize(10)
			.allMatch((entry) -> entry.payload() != null);
	}

	@Test
	void payloadThatFitsNoPacketIsOmitted() {
		know(3);
		this.table.adopt(rumor(uri(2), MemberStatus.ALIVE, 2, payloadOfSize(1470)), EVIDENCE);
		List<Message.SyncRange> datagrams = pack(ALL);
		assertThat(datagrams).flatMap(Message.SyncRange::entries)
			.hasSize(3)
			.contains(rumor(uri(2), MemberStatus.ALIVE, 2));
		assertThat(datagrams)
			.allSatisfy((datagram) -> assertThat(this.codec.encode(datagram)).hasSizeLessThanOrEqualTo(LIMIT));
	}

	private void know(int members) {
		for (int i = 1; i <= members; i++) {
			this.table.adopt(rumor(uri(i), MemberStatus.ALIVE, i), EVIDENCE);
		}
	}

	private List<Message.SyncRange> pack(ViewDigest.Range range) {
		return this.context.newViewExchange().pack(uri(2), range, true, this.table.told().within(range));
	}

}

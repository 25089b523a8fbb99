package io.membership.swim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.MemberListDigest;
import io.membership.packet.Message;
import io.membership.packet.Payload;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.state.CompactMemberStorage;
import io.membership.wire.PacketCodec;
import io.membership.wire.PacketDecodeResult;
import io.membership.wire.encryption.PacketCipher;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.payload;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the digest (hash) of the member list, which is part of the wire format.
 */
class MemberListDigestTests {

	private static final List<MemberStatus> STATUSES = List.of(MemberStatus.values());

	private static final HexFormat HEX = HexFormat.of();

	@Test
	void uriHashesMatchTheTestVectors() throws IOException {
		assertThat(vectors("uri ")).hasSizeGreaterThan(3)
			.allSatisfy((vector) -> assertThat(HEX.toHexDigits(MemberListDigest.hash(MemberUri.parse(vector[1]))))
				.isEqualTo(vector[2]));
	}

	@Test
	void memberContributionsMatchTheTestVectors() throws IOException {
		assertThat(vectors("member ")).hasSizeGreaterThan(9)
			.allSatisfy((vector) -> assertThat(HEX.toHexDigits(MemberListDigest.contribution(member(vector))))
				.isEqualTo(vector[5]));
	}

	@Test
	void digestIsIndependentOfInsertionOrder() {
		List<Rumor> members = List.of(alive(1), rumor(uri(2), MemberStatus.SUSPECT, 3), alive(4));
		CompactMemberStorage one = new CompactMemberStorage();
		members.forEach(one::put);
		CompactMemberStorage other = new CompactMemberStorage();
		IntStream.of(2, 0, 1).forEach((i) -> other.put(members.get(i)));
		assertThat(one.digest()).isEqualTo(other.digest()).isNotZero();
	}

	@Test
	void emptyStoreHasDigestZero() {
		CompactMemberStorage store = new CompactMemberStorage();
		assertThat(store.digest()).isZero();
		store.put(alive(1));
		store.remove(0);
		assertThat(store.digest()).isZero();
	}

	@Test
	void departedMembersDoNotAffectTheDigest() {
		CompactMemberStorage store = new CompactMemberStorage();
		store.put(rumor(uri(1), MemberStatus.DEAD, 1));
		store.put(rumor(uri(2), MemberStatus.LEFT, 1));
		store.put(rumor(uri(3), MemberStatus.NON_DECRYPTABLE, 1));
		assertThat(store.digest()).isZero();
	}

	@Test
	void extensionFieldsAndTimeToLiveDoNotAffectTheDigest() {
		Rumor extended = alive(1).with(RumorExtensionFields.ofSelf(7, 4711)).withTimeToLive(3);
		assertThat(MemberListDigest.contribution(extended)).isEqualTo(MemberListDigest.contribution(alive(1)));
	}

	@Test
	void aStoreKeepsItsDigestUpToDate() {
		long seed = 20;
		SplittableRandom random = new SplittableRandom(seed);
		CompactMemberStorage store = new CompactMemberStorage();
		for (int step = 0; step < 5000; step++) {
			MemberUri uri = uri(random.nextInt(40));
			int place = store.find(uri);
			Rumor member = rumor(uri, STATUSES.get(random.nextInt(STATUSES.size())), random.nextInt(1, 100),
					payload("k", random.nextInt(5)));
			if (place == CompactMemberStorage.ABSENT) {
				store.put(member);
			}
			else if (random.nextInt(4) == 0) {
				store.remove(place);
			}
			else {
				store.put(member);
			}
			long sum = IntStream.range(0, store.size())
				.mapToObj(store::at)
				.mapToLong(MemberListDigest::contribution)
				.sum();
			assertThat(store.digest()).as("step %d of seed %d", step, seed).isEqualTo(sum);
		}
	}

	private static List<String[]> vectors(String kind) throws IOException {
		return Files.readAllLines(Path.of("src", "test", "resources", "vectors", "view-digest.txt"))
			.stream()
			.filter((line) -> line.startsWith(kind))
			.map((line) -> line.split(" ", -1))
			.toList();
	}

	/**
	 * Parses a member from a test vector, decoding its payload as if it came from a
	 * packet.
	 */
	private static Rumor member(String[] vector) {
		MemberUri uri = MemberUri.parse(vector[1]);
		MemberStatus status = STATUSES.stream()
			.filter((each) -> String.valueOf(each.code()).equals(vector[2]))
			.findFirst()
			.orElseThrow();
		Rumor member = rumor(uri, status, Long.parseLong(vector[3]));
		return vector[4].equals("-") ? member
				: rumor(uri, status, member.incarnation(), decoded(HEX.parseHex(vector[4])));
	}

	/**
	 * Decodes payload bytes by substituting them for the one-byte empty payload of an
	 * encoded message.
	 */
	private static Payload decoded(byte[] payload) {
		PacketCodec codec = new PacketCodec(PacketCipher.none());
		byte[] with = codec
			.encode(new Message.Leave(uri(1), List.of(rumor(uri(1), MemberStatus.ALIVE, 1, codec.emptyPayload()))));
		byte[] packet = new byte[with.length + payload.length - 1];
		int place = with.length - 2;
		System.arraycopy(with, 0, packet, 0, place);
		System.arraycopy(payload, 0, packet, place, payload.length);
		packet[packet.length - 1] = with[with.length - 1];
		PacketDecodeResult.Success understood = (PacketDecodeResult.Success) codec.decode(packet, packet.length);
		return understood.message().rumors().get(0).payload();
	}

}

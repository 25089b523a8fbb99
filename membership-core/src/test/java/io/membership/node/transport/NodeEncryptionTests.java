package io.membership.node.transport;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;

import io.membership.DropReason;
import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import io.membership.node.state.ReadableMemberList;
import io.membership.packet.Message;
import io.membership.wire.PacketDecodeResult;
import io.membership.wire.encryption.PacketCipherContext;
import io.membership.wire.encryption.SenderReplayCache;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class NodeEncryptionTests {

	private static final MemberUri SENDER = MemberUri.parse("sender:3301");

	private static final MemberUri RECIPIENT = MemberUri.parse("recipient:3301");

	private static final Encryption INITIAL = Encryption.of(MembershipCipher.AES_256_GCM, key(1));

	@Test
	void replayIsRejectedAfterAKeyRotation() {
		NodeEncryption recipient = encryptionOf(RECIPIENT);
		byte[] packet = encryptionOf(SENDER).codec().encode(new Message.Gossip(SENDER, List.of()), RECIPIENT);
		assertThat(recipient.codec().decode(packet, packet.length)).isInstanceOf(PacketDecodeResult.Success.class);

		Encryption installed = INITIAL.install(key(2));
		for (Encryption step : List.of(installed, installed.use(key(2).fingerprint()))) {
			recipient.update(step, () -> {
			});
			assertThat(recipient.codec().decode(packet, packet.length)).isInstanceOfSatisfying(
					PacketDecodeResult.Dropped.class,
					(dropped) -> assertThat(dropped.reason()).isEqualTo(DropReason.REPLAYED));
		}
	}

	private static NodeEncryption encryptionOf(MemberUri uri) {
		Member self = new Member(uri, MemberStatus.ALIVE, 1, Map.of(), Instant.EPOCH, null, null, null);
		return new NodeEncryption(INITIAL, new PacketCipherContext("default", List.of(), () -> uri,
				new Random(uri.host().hashCode()), new SenderReplayCache(), () -> 0, () -> 0),
				new ReadableMemberList(self, 0, () -> 0));
	}

	private static EncryptionKey key(int number) {
		byte[] bytes = new byte[EncryptionKey.LENGTH];
		bytes[0] = (byte) number;
		return EncryptionKey.ofBytes(bytes);
	}

}

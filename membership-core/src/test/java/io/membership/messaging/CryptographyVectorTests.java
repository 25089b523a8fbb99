package io.membership.messaging;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import io.membership.packet.Message;
import io.membership.wire.PacketCodec;
import io.membership.wire.PacketDecodeResult;
import io.membership.wire.encryption.PacketCipherContext;
import io.membership.wire.encryption.SenderReplayCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

/**
 * Checks the code against the test vectors in {@code docs/maintainers/cryptography.md}.
 */
class CryptographyVectorTests {

	private static final MemberUri SENDER = MemberUri.of("app1", 3301);

	private static final MemberUri RECIPIENT = MemberUri.of("app2", 3301);

	private static final Map<String, String> VECTORS = contentOf(
			Path.of("..", "docs", "maintainers", "cryptography.md").toFile(), StandardCharsets.UTF_8)
		.lines()
		.map(Pattern.compile("([a-z0-9-]+) +([0-9a-f]+)")::matcher)
		.filter(Matcher::matches)
		.collect(Collectors.toMap((line) -> line.group(1), (line) -> line.group(2)));

	private final EncryptionKey firstKey = EncryptionKey.ofBytes(bytes("first-key"));

	private final EncryptionKey secondKey = EncryptionKey.ofBytes(bytes("second-key"));

	private final MessageThread thread = ScriptedConnection.startThread();

	private Encryption encryption = Encryption.of(MembershipCipher.AES_256_GCM, this.firstKey, this.secondKey);

	@AfterEach
	void stop() {
		this.thread.close();
	}

	@Test
	void packetHasTheDocumentedBytes() {
		Message leave = new Message.Leave(SENDER, List.of());
		PacketCodec sender = codec(SENDER);
		sender.encode(leave, RECIPIENT);
		byte[] packet = bytes("header", "ciphertext");
		assertThat(sender.encode(leave, RECIPIENT)).isEqualTo(packet);
		assertThat(codec(RECIPIENT).decode(packet, packet.length)).isEqualTo(new PacketDecodeResult.Success(leave, 0));
	}

	@Test
	void connectionWithRekeyHasTheDocumentedBytes() {
		Frame hello = new Frame.Hello(SENDER, RECIPIENT, 7);
		ScriptedConnection server = open(false, "server-random");
		ScriptedConnection client = open(true, "client-random");
		transfer(server, client, "server-random");
		client.send(hello);
		transfer(client, server, "client-random", "client-parameters", "hello-record");
		server.send(new Frame.Welcome(9));
		transfer(server, client, "welcome-record");
		this.encryption = this.encryption.use(this.secondKey.fingerprint());
		client.send(new Frame.Close());
		transfer(client, server, "rekey-record", "close-record");
		assertThat(server.received).containsExactly(hello, new Frame.Close());
		assertThat(client.received).containsExactly(new Frame.Welcome(9));
	}

	private PacketCodec codec(MemberUri self) {
		RandomGenerator salt = new RandomGenerator() {

			@Override
			public long nextLong() {
				throw new UnsupportedOperationException();
			}

			@Override
			public void nextBytes(byte[] target) {
				ByteBuffer.wrap(target).put(bytes("salt"));
			}

		};
		return PacketCodec.of(this.encryption, new PacketCipherContext("shop", List.of(), () -> self, salt,
				new SenderReplayCache(), () -> 0, () -> 0));
	}

	private ScriptedConnection open(boolean isClient, String random) {
		long tag = Long.parseLong(VECTORS.get("cluster-tag"), 16);
		return new ScriptedConnection(
				(endpoint) -> new FrameConnection(this.thread, new Handshake(isClient, bytes(random), tag, Set.of(tag)),
						() -> new ConnectionKeys(this.encryption, false), endpoint));
	}

	private static void transfer(ScriptedConnection from, ScriptedConnection to, String... vectors) {
		assertThat(from.takeWritten()).as(String.join(", ", vectors)).isEqualTo(bytes(vectors));
		to.receive(bytes(vectors));
	}

	private static byte[] bytes(String... vectors) {
		return HexFormat.of().parseHex(Stream.of(vectors).map(VECTORS::get).collect(Collectors.joining()));
	}

}

package io.membership.messaging;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MembershipCipher;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests which combinations of settings can open a message connection. */
class HandshakeTests {

	private static final long CLUSTER = 7;

	@ParameterizedTest
	@CsvSource({ "AES_256_GCM, false, true", "AES_256_GCM, true, true", "AES_256_CBC, true, true",
			"NONE, true, false" })
	void connectionIsEncryptedWheneverThereIsAKey(MembershipCipher cipher, boolean allowsUnprotected,
			boolean isEncrypted) throws ProtocolException {
		ConnectionKeys keys = keys(cipher, allowsUnprotected);
		Connection connection = connect(keys, CLUSTER, keys);
		for (int length : new int[] { 1, RecordCipher.MAX_PLAINTEXT_BYTES }) {
			ByteBuffer record = ByteBuffer.allocate(RecordCipher.MAX_RECORD_BYTES);
			connection.writer().seal(ByteBuffer.allocate(length), record);
			assertThat(record.position() > Short.BYTES + length).as("the record has a tag").isEqualTo(isEncrypted);
			ByteBuffer opened = ByteBuffer.allocate(RecordCipher.MAX_RECORD_BYTES);
			assertThat(connection.reader().open(record.flip(), opened)).isTrue();
			assertThat(opened).isEqualTo(ByteBuffer.allocate(length));
		}
	}

	@ParameterizedTest
	@CsvSource({ "NONE, AES_256_GCM, false", "NONE, AES_256_GCM, true", "NONE, NONE, false",
			"AES_256_CBC, AES_256_CBC, false" })
	void unprotectedClientIsRejected(MembershipCipher client, MembershipCipher server, boolean allowsUnprotected) {
		assertThatExceptionOfType(ProtocolException.class)
			.isThrownBy(() -> connect(keys(client, true), CLUSTER, keys(server, allowsUnprotected)));
	}

	@Test
	void nodeThatOnlyAcceptsAesGcmHasNoMessages() {
		ConnectionKeys migrating = new ConnectionKeys(
				encryption(MembershipCipher.AES_256_CBC).accepting(Set.of(MembershipCipher.AES_256_GCM)), false);
		assertThatExceptionOfType(ProtocolException.class)
			.isThrownBy(() -> connect(keys(MembershipCipher.AES_256_GCM, false), CLUSTER, migrating));
	}

	@Test
	void clientOfAnotherClusterIsRejectedAlthoughItHasTheKey() {
		ConnectionKeys keys = keys(MembershipCipher.AES_256_GCM, false);
		assertThatExceptionOfType(ProtocolException.class).isThrownBy(() -> connect(keys, CLUSTER + 1, keys))
			.withMessageContaining("another cluster");
	}

	private static Connection connect(ConnectionKeys clientKeys, long clientCluster, ConnectionKeys serverKeys)
			throws ProtocolException {
		Handshake server = new Handshake(false, new byte[Handshake.RANDOM_BYTES], CLUSTER, Set.of(CLUSTER));
		Handshake.Result client = new Handshake(true, new byte[Handshake.RANDOM_BYTES], clientCluster,
				Set.of(clientCluster))
			.read(server.firstBytes(), clientKeys);
		return new Connection(client.writer(), server.read(client.answer(), serverKeys).reader());
	}

	private static ConnectionKeys keys(MembershipCipher cipher, boolean allowsUnprotected) {
		return new ConnectionKeys(encryption(cipher), allowsUnprotected);
	}

	private static Encryption encryption(MembershipCipher cipher) {
		return (cipher == MembershipCipher.NONE) ? Encryption.NONE : Encryption.of(cipher,
				EncryptionKey.ofBytes("k".repeat(EncryptionKey.LENGTH).getBytes(StandardCharsets.US_ASCII)));
	}

	private record Connection(RecordCipher writer, RecordCipher reader) {
	}

}

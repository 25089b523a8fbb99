package io.membership.messaging;

import java.net.InetSocketAddress;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MemberUri;
import io.membership.MembershipCipher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests connections after a clock jump, which a pause or a restored snapshot causes. */
class ConnectionClockJumpTests {

	private static final Encryption ENCRYPTED = Encryption.of(MembershipCipher.AES_256_GCM,
			EncryptionKey.ofBytes(new byte[EncryptionKey.LENGTH]));

	private final MessageThread thread = ScriptedConnection.startThread();

	private long wallMicros;

	@AfterEach
	void stop() {
		this.thread.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void encryptedConnectionOutlastsAClockJump(boolean isClient) {
		ScriptedConnection side = connected(isClient, ENCRYPTED);
		side.send(new Frame.Loss());
		assertThat(side.takeWritten()).isNotEmpty();
		this.wallMicros += 200_000;
		side.send(new Frame.Loss());
		assertThat(side.takeWritten()).isNotEmpty();
		assertThat(side.closedBy).isNull();
	}

	@Test
	void processesRestoredAtDifferentTimesSendDifferentRandomNumbers() {
		byte[] first = open(false, ENCRYPTED).takeWritten();
		this.wallMicros++;
		assertThat(open(false, ENCRYPTED).takeWritten()).hasSameSizeAs(first).isNotEqualTo(first);
	}

	private ScriptedConnection connected(boolean isClient, Encryption encryption) {
		ScriptedConnection server = open(false, encryption);
		ScriptedConnection client = open(true, encryption);
		client.receive(server.takeWritten());
		server.receive(client.takeWritten());
		return isClient ? client : server;
	}

	/** Each connection gets a random number generator in the same state. */
	private ScriptedConnection open(boolean isClient, Encryption encryption) {
		ConnectionKeys keys = new ConnectionKeys(encryption, true);
		MessageContext context = new MessageContext(this.thread, new DefaultCluster(), null, null, () -> keys, null,
				null, null, null, () -> 0, () -> this.wallMicros, () -> new Random(1));
		return new ScriptedConnection((endpoint) -> context.createConnection(isClient, endpoint));
	}

	private static final class DefaultCluster implements MessageNetwork {

		@Override
		public InetSocketAddress boundAddress() {
			throw new UnsupportedOperationException();
		}

		@Override
		public void resolve(MemberUri member, Consumer<InetSocketAddress> callback) {
			throw new UnsupportedOperationException();
		}

		@Override
		public long clusterTag() {
			return 0;
		}

		@Override
		public Set<Long> acceptedClusterTags() {
			return Set.of(0L);
		}

	}

}

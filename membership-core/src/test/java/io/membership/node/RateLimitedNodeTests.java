package io.membership.node;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.membership.DropReason;
import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
import io.membership.MembershipObserver;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.testsupport.LoopbackPlatform;
import io.membership.wire.PacketCodec;
import io.membership.wire.encryption.PacketCipherContext;
import io.membership.wire.encryption.SenderReplayCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a node under a flood of invalid packets, on loopback sockets.
 */
@Timeout(30)
class RateLimitedNodeTests {

	private static final String LOOPBACK = "127.0.0.1";

	private static final int JUNK = 20_000;

	private final Map<DropReason, Integer> dropped = new ConcurrentHashMap<>();

	private final CountDownLatch limited = new CountDownLatch(1);

	private final Membership node = builder().observer(new MembershipObserver() {

		@Override
		public void dropped(DropReason reason) {
			RateLimitedNodeTests.this.dropped.merge(reason, 1, Integer::sum);
			if (reason == DropReason.RATE_LIMITED) {
				RateLimitedNodeTests.this.limited.countDown();
			}
		}

	}).build();

	@AfterEach
	void close() {
		this.node.close();
	}

	@Test
	void invalidPacketsAboveTheLimitAreDroppedWithoutDecoding() throws Exception {
		this.node.start();
		flood();
		assertThat(this.limited.await(10, TimeUnit.SECONDS)).isTrue();
		assertThat(this.dropped.get(DropReason.MALFORMED)).isLessThan(JUNK / 2);
	}

	@Test
	void packetsFromAnotherClusterAreRateLimitedToo() throws Exception {
		Encryption encryption = Encryption.of(MembershipCipher.AES_256_GCM, EncryptionKey.ofBytes(new byte[32]));
		MemberUri otherClusterMember = MemberUri.of("foreigner", 3301);
		PacketCodec codec = PacketCodec.of(encryption, new PacketCipherContext("another cluster",
				() -> otherClusterMember, new Random(1), new SenderReplayCache()));
		this.node.setEncryption(encryption);
		this.node.start();
		flood(codec.encode(new Message.Leave(otherClusterMember, List.of())));
		assertThat(this.limited.await(10, TimeUnit.SECONDS)).isTrue();
		assertThat(this.dropped.get(DropReason.OTHER_CLUSTER)).isBetween(1, JUNK / 2);
	}

	/**
	 * The peer has the same IP address as the flood, and is distinguished by its port.
	 */
	@Test
	void knownPeerIsNotAffectedByTheFlood() throws Exception {
		this.node.start();
		try (Membership peer = builder().start()) {
			assertThat(canReachNode(peer)).isTrue();
			flood();
			assertThat(this.limited.await(10, TimeUnit.SECONDS)).isTrue();
			assertThat(canReachNode(peer)).isTrue();
		}
	}

	@Test
	void limitCanBeDisabledAtRuntime() throws Exception {
		this.node.start();
		this.node.updateOptions((options) -> options.maxDatagramsPerSource(0));
		flood();
		try (Membership peer = builder().start()) {
			assertThat(canReachNode(peer)).isTrue();
			// The flood can make the peer use TCP, and its stop can then fail a packet
			assertThat(this.dropped).containsOnlyKeys(DropReason.MALFORMED);
		}
	}

	/**
	 * Probes several times, because the receive buffer may be full or the machine busy.
	 */
	private boolean canReachNode(Membership peer) {
		return RetryingProbes.reaches(peer, this.node.myself().uri(), 20);
	}

	private static MembershipBuilder builder() {
		return Membership.builder()
			.platform(LoopbackPlatform.INSTANCE)
			.bindAddress(LOOPBACK)
			.advertisedHost(LOOPBACK)
			.port(0)
			.options(MembershipOptions.builder().maxDatagramsPerSource(100).build());
	}

	private void flood() throws IOException {
		flood(new byte[] { (byte) 0xc1 });
	}

	private void flood(byte[] packet) throws IOException {
		try (DatagramSocket nonMember = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
			DatagramPacket junk = new DatagramPacket(packet, packet.length, InetAddress.getLoopbackAddress(),
					this.node.myself().uri().port());
			for (int i = 0; i < JUNK; i++) {
				nonMember.send(junk);
			}
		}
	}

}

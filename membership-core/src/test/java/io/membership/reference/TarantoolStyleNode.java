package io.membership.reference;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.membership.DropReason;
import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipCipher;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.packet.Message;
import io.membership.testsupport.LoopbackPlatform;
import io.membership.wire.PacketCodec;
import io.membership.wire.encryption.PacketCipher;
import org.jspecify.annotations.Nullable;

import static io.membership.reference.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A node that can crash and restart on the same port. Tests that were ported from
 * Tarantool use this node where the original test uses a server process.
 */
final class TarantoolStyleNode {

	/** The options that Tarantool's tests set on every node. */
	static final MembershipOptions TUNED = MembershipOptions.REFERENCE.toBuilder()
		.protocolPeriod(Duration.ofMillis(200))
		.ackTimeout(Duration.ofMillis(100))
		.antiEntropyPeriod(Duration.ofSeconds(2))
		.suspectTimeout(Duration.ofSeconds(2))
		.build();

	private static final Duration RELAXED_TIMEOUT = Duration.ofMillis(500);

	/** The MessagePack header byte of an array with four elements ({@code fixarray}). */
	private static final byte ARRAY_OF_FOUR = (byte) 0x94;

	private final String host;

	private final @Nullable String bindAddress;

	private final PacketSizeChecker sizeChecker = new PacketSizeChecker(TUNED.maxPacketSize());

	private Membership membership;

	private int unansweredProbes;

	/** Holds the port while the node is stopped. */
	private @Nullable SilentUdpPort parked;

	TarantoolStyleNode(String host, @Nullable String bindAddress) {
		this.host = host;
		this.bindAddress = bindAddress;
		this.membership = start(0, TUNED);
	}

	private Membership start(int port, MembershipOptions options) {
		return Membership.builder()
			.encryption(Encryption.NONE)
			.platform(LoopbackPlatform.INSTANCE)
			.advertise(this.host, port)
			.bindAddress(this.bindAddress)
			.options(options)
			.observer(this.sizeChecker)
			.start();
	}

	/** Enables Tarantool-compatible encryption. */
	void encrypt(String key) {
		this.membership.setEncryption(Encryption.of(MembershipCipher.AES_256_CBC, EncryptionKey.of(key)));
	}

	/**
	 * Returns whether a receiver would mistake this node's encrypted packets for
	 * plaintext. Every packet starts with the node's URI, so all encrypted packets of
	 * this node start with the same byte. That byte depends on the port in the URI. For
	 * about 1 in 256 ports, the byte equals the MessagePack header of a plaintext packet.
	 * The receiver then treats the packet as malformed instead of non-decryptable.
	 * Tarantool behaves in the same way.
	 */
	boolean looksLikePlaintext(String key) {
		PacketCodec codec = new PacketCodec(PacketCipher.aes256Cbc(EncryptionKey.of(key)));
		return codec.encode(new Message.Leave(uri(), List.of()))[0] == ARRAY_OF_FOUR;
	}

	/** Stops without leaving, as if the process were killed. */
	void stop() {
		int port = port();
		this.membership.crash();
		if (this.parked == null) {
			this.parked = new SilentUdpPort(port);
		}
	}

	/** Restarts on the same port with no other state. */
	void restart(MembershipOptions options) {
		int port = port();
		release();
		this.membership = start(port, options);
	}

	/** Stops permanently and releases the port. */
	void dispose() {
		this.membership.crash();
		release();
	}

	private void release() {
		if (this.parked != null) {
			this.parked.close();
			this.parked = null;
		}
	}

	/**
	 * Extends the ack timeout. A two-node cluster has no indirect probers, so one late
	 * ACK on a busy machine would cause a suspicion.
	 */
	void relaxTimeouts() {
		this.membership.updateOptions((options) -> options.protocolPeriod(RELAXED_TIMEOUT).ackTimeout(RELAXED_TIMEOUT));
	}

	Membership membership() {
		return this.membership;
	}

	MemberUri uri() {
		return this.membership.myself().uri();
	}

	int port() {
		return uri().port();
	}

	PacketSizeChecker sizeChecker() {
		return this.sizeChecker;
	}

	int dropped(DropReason reason) {
		return this.sizeChecker.count(reason);
	}

	/** Returns a member's status, or {@code null} if it is unknown. */
	@Nullable MemberStatus statusOf(MemberUri uri) {
		return this.membership.member(uri).map(Member::status).orElse(null);
	}

	/** Asserts a member's current status. */
	void assertStatus(MemberUri uri, @Nullable MemberStatus status) {
		assertThat(statusOf(uri)).as(() -> "status of " + uri + " in " + describe()).isEqualTo(status);
	}

	void assertStatus(TarantoolStyleNode other, @Nullable MemberStatus status) {
		assertStatus(other.uri(), status);
	}

	/** Waits until a member has the given status. */
	void awaitStatus(MemberUri uri, MemberStatus status) {
		eventually(() -> assertStatus(uri, status));
	}

	void awaitStatus(TarantoolStyleNode other, MemberStatus status) {
		awaitStatus(other.uri(), status);
	}

	/** Returns a member's payload, or {@code null} if it is unknown. */
	@Nullable Map<String, Object> payloadOf(MemberUri uri) {
		return this.membership.member(uri).map(Member::payload).orElse(null);
	}

	/** Probes a URI and waits for the result. */
	ProbeResult probe(MemberUri uri) {
		return this.membership.probeUri(uri).orTimeout(1, TimeUnit.MINUTES).join();
	}

	/**
	 * Asserts that the URI responds to a probe. Retries, because a busy machine can miss
	 * the ack timeout, especially before JIT warm-up.
	 */
	void assertReaches(MemberUri uri) {
		eventually(() -> {
			ProbeResult result = probe(uri);
			if (!(result instanceof ProbeResult.Alive)) {
				this.unansweredProbes++;
			}
			assertThat(result).as(() -> "probe of " + uri + " by " + describe()).isInstanceOf(ProbeResult.Alive.class);
		});
	}

	/** Returns how many probes had to be repeated. */
	int unansweredProbes() {
		return this.unansweredProbes;
	}

	void assertReaches(TarantoolStyleNode other) {
		assertReaches(other.uri());
	}

	private String describe() {
		return uri() + " " + this.membership.members().values();
	}

}

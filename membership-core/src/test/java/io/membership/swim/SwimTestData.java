package io.membership.swim;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.packet.Message;
import io.membership.packet.Message.Capability;
import io.membership.packet.Payload;
import io.membership.packet.ProbeData;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.gossip.MemberAdmission;
import io.membership.swim.state.ProtocolEnvironment;
import io.membership.wire.PacketCodec;
import io.membership.wire.encryption.PacketCipher;

/**
 * Factory methods for the URIs, rumors and payloads that protocol tests use.
 */
public final class SwimTestData {

	/** Evidence for tests that do not depend on the cause. */
	public static final Evidence EVIDENCE = Evidence.own(Cause.REQUESTED);

	public static final Payload EMPTY = new PacketCodec(PacketCipher.none()).emptyPayload();

	private SwimTestData() {
	}

	public static MemberUri uri(int number) {
		return VirtualSwimCluster.uri(number);
	}

	public static Rumor rumor(MemberUri uri, MemberStatus status, long incarnation) {
		return new Rumor(uri, status, incarnation, null, 0);
	}

	public static Rumor rumor(MemberUri uri, MemberStatus status, long incarnation, Payload payload) {
		return new Rumor(uri, status, incarnation, payload, 0);
	}

	public static Rumor alive(int number) {
		return rumor(uri(number), MemberStatus.ALIVE, 1);
	}

	/** Returns a member with a boot id, which Tarantool nodes may be told about. */
	public static Rumor aliveJavaMember(int number) {
		return alive(number).with(RumorExtensionFields.ofSelf(Capability.NEGATIVE_ACKS.bit(), 1));
	}

	public static Payload payload(String key, Object value) {
		return EMPTY.with(Collections.singletonMap(key, value));
	}

	/**
	 * Returns a payload with the given encoded size, which must be at least 20 bytes.
	 */
	public static Payload payloadOfSize(int bytes) {
		for (int length = bytes - 2; length > 0; length--) {
			Payload payload = payload("p", "x".repeat(length));
			if (sizeOf(payload) == bytes) {
				return payload;
			}
		}
		throw new IllegalArgumentException("No payload of one text has " + bytes + " bytes");
	}

	public static int sizeOf(Payload payload) {
		PacketCodec codec = new PacketCodec(PacketCipher.none());
		Rumor with = rumor(uri(1), MemberStatus.ALIVE, 1, payload);
		return codec.sizeOfRumor(with) - codec.sizeOfRumor(alive(1)) + 1;
	}

	public static List<MemberUri> urisOf(List<Rumor> rumors) {
		return rumors.stream().map(Rumor::uri).toList();
	}

	/** Returns an encoded PING that carries the given extra entries. */
	public static byte[] encoded(Map<?, ?> extra) {
		ProbeData data = new ProbeData(null, null, ProbeData.UNKNOWN, ProbeData.UNKNOWN, extra);
		return new PacketCodec(PacketCipher.none()).encode(new Message.Ping(uri(1), data, List.of()));
	}

	/** Returns a fixture for member 1 with the default options. */
	public static ProtocolFixture fixture(ProtocolEnvironment environment) {
		return NoOpListeners.fixture(environment, () -> MembershipOptions.DEFAULTS, uri(1));
	}

	/** Returns a {@link MemberAdmission} without seed nodes. */
	public static MemberAdmission admission(ProtocolFixture fixture,
			BiConsumer<MemberUri, Consumer<ProbeResult>> ping) {
		return fixture.newAdmission((_) -> false, ping, () -> {
		});
	}

}

package io.membership.swim;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Message;
import io.membership.packet.ProbeData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that every message type is encoded, decoded and dispatched. These tests fail if a
 * new type lacks one of those steps.
 */
class MessageTypeCoverageTests {

	private static final ProbeData DATA = ProbeData.of(uri(2), uri(1), 1);

	private final VirtualSwimCluster cluster = new VirtualSwimCluster(17);

	private final FakePeer peer = this.cluster.peer(2);

	private final VirtualNode node = this.cluster.node(1, MembershipOptions.DEFAULTS).begin(this.peer);

	/**
	 * Creates one message of each type by reflection, so that new types are covered
	 * automatically.
	 */
	static List<Object> messages() throws ReflectiveOperationException {
		List<Object> messages = new ArrayList<>();
		for (Class<?> kind : Message.class.getPermittedSubclasses()) {
			if (kind != Message.Unknown.class) {
				messages.add(example(kind));
			}
		}
		return messages;
	}

	private static Object example(Class<?> kind) throws ReflectiveOperationException {
		Map<Class<?>, Object> values = Map.of(MemberUri.class, uri(2), long.class, 1L, int.class, 2, boolean.class,
				true, String.class, "text", List.class, List.of(), ProbeData.class,
				(kind == Message.Ack.class) ? DATA.withAnsweredAt(2) : DATA);
		RecordComponent[] components = kind.getRecordComponents();
		return kind.getConstructor(Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
			.newInstance(Stream.of(components)
				.map((each) -> each.getGenericType().getTypeName().endsWith("<java.lang.Long>") ? List.of(1L, 0L)
						: Objects.requireNonNull(values.get(each.getType()), "No example of " + each))
				.toArray());
	}

	@ParameterizedTest
	@MethodSource("messages")
	void survivesEncodingAndDecoding(Message message) {
		FakePeer other = this.cluster.peer(3);
		this.peer.send(other.uri(), message);
		this.cluster.advance(MembershipOptions.DEFAULTS.ackTimeout());
		assertThat(other.received()).contains(message);
	}

	@ParameterizedTest
	@MethodSource("messages")
	void isDroppedAsUnknownIfItRequiresADisabledExtension(Message message) {
		this.node.protocol().setOptions(MembershipOptions.REFERENCE);
		this.node.protocol().messageReceiver().receive(message);
		List<Class<?>> baseTypes = List.of(Message.Ping.class, Message.Ack.class, Message.SyncRequest.class,
				Message.SyncAck.class, Message.Leave.class, Message.Lifeline.class);
		assertThat(this.node.environment().counts().dropped().contains(DropReason.UNKNOWN_TYPE))
			.isEqualTo(!baseTypes.contains(message.getClass()));
	}

	@ParameterizedTest
	@MethodSource("messages")
	void isDispatchedWithoutBeingDropped(Message message) {
		this.peer.send(this.node.uri(), message);
		this.cluster.advance(MembershipOptions.DEFAULTS.ackTimeout());
		assertThat(this.node.environment().counts().dropped()).doesNotContain(DropReason.UNKNOWN_TYPE,
				DropReason.MALFORMED);
	}

}

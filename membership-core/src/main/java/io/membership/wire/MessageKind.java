package io.membership.wire;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.membership.message.Message;
import org.jspecify.annotations.Nullable;

/**
 * The wire name, writer and reader of one message type. {@link #ALL} lists every message
 * type of the wire protocol.
 *
 * @param <M> the message type
 * @param name the type's name on the wire
 * @param type the message class
 * @param writer writes the message's data element
 * @param reader reads the message's data element
 */
record MessageKind<M extends Message>(String name, Class<M> type, BiConsumer<MessageWriter, M> writer,
		Function<MessageReader, M> reader) {

	private static final List<MessageKind<?>> ALL = List.of(
			// Tarantool's messages
			of("PING", Message.Ping.class, (out, ping) -> out.ping(ping.data()),
					(in) -> new Message.Ping(in.sender(), in.probe(), in.riders())),
			of("ACK", Message.Ack.class, (out, ack) -> out.ack(ack.data()),
					(in) -> new Message.Ack(in.sender(), in.probe(), in.riders())),
			of("SYNC_REQ", Message.SyncRequest.class, (out, sync) -> out.array(sync.entries(), out::entry),
					(in) -> new Message.SyncRequest(in.sender(), in.entries(), in.riders())),
			of("SYNC_ACK", Message.SyncAck.class, (out, sync) -> out.array(sync.entries(), out::entry),
					(in) -> new Message.SyncAck(in.sender(), in.entries(), in.riders())),
			of("LEAVE", Message.Leave.class, (out, leave) -> out.nil(),
					(in) -> new Message.Leave(in.sender(), in.riders())),
			// Probes and gossip
			of("P", Message.ShortPing.class, (out, ping) -> out.tuple(2).number(ping.sequence()).uint64(ping.digest()),
					(in) -> new Message.ShortPing(in.sender(), in.tuple(2).number(), in.number(), in.riders())),
			of("A", Message.ShortAck.class,
					(out, ack) -> out.tuple(3).number(ack.sequence()).uint64(ack.digest()).uint64(ack.answeredAt()),
					(in) -> new Message.ShortAck(in.sender(), in.tuple(3).number(), in.number(), in.number(),
							in.riders())),
			of("NACK", Message.Nack.class, (out, nack) -> out.tuple(2).ping(nack.data()).bool(nack.refused()),
					(in) -> new Message.Nack(in.sender(), in.tuple(2).probe(), in.bool(), in.riders())),
			of("GOSSIP", Message.Gossip.class, (out, gossip) -> out.nil(),
					(in) -> new Message.Gossip(in.sender(), in.riders())),
			of("LINE", Message.Lifeline.class,
					(out, line) -> out.tuple(3).uint64(line.number()).number(line.port()).uint64(line.word()),
					(in) -> new Message.Lifeline(in.sender(), in.tuple(3).number(), in.port(), in.number(),
							in.riders())),
			// Anti-entropy
			of("DIGESTS", Message.SyncDigests.class, (out, sync) -> out.array(sync.digests(), out::uint64),
					(in) -> new Message.SyncDigests(in.sender(), in.digests(), in.riders())),
			of("RANGE", Message.SyncRange.class,
					(out, range) -> out.tuple(4)
						.uint64(range.from())
						.uint64(range.to())
						.bool(range.complete())
						.array(range.entries(), out::rumor),
					(in) -> new Message.SyncRange(in.sender(), in.tuple(4).number(), in.number(), in.bool(),
							in.rumors(), in.riders())),
			// Published events
			of("EVENTS", Message.Published.class, (out, news) -> out.array(news.published(), out::publication),
					(in) -> new Message.Published(in.sender(), in.publications(), in.riders())),
			of("RECENT", Message.RecentlyPublished.class, (out, offer) -> out.array(offer.recent(), out::unsigned),
					(in) -> new Message.RecentlyPublished(in.sender(), in.numbers(), in.riders())),
			of("MISSED", Message.MissedPublished.class, (out, wish) -> out.array(wish.missed(), out::unsigned),
					(in) -> new Message.MissedPublished(in.sender(), in.numbers(), in.riders())));

	private static final Map<String, MessageKind<?>> BY_NAME = new HashMap<>();

	private static final Map<Class<?>, MessageKind<?>> BY_TYPE = new HashMap<>();

	static {
		for (MessageKind<?> kind : ALL) {
			BY_NAME.put(kind.name, kind);
			BY_TYPE.put(kind.type, kind);
		}
	}

	private static <M extends Message> MessageKind<M> of(String name, Class<M> type,
			BiConsumer<MessageWriter, M> writer, Function<MessageReader, M> reader) {
		return new MessageKind<>(name, type, writer, reader);
	}

	static MessageKind<?> of(Message message) {
		MessageKind<?> kind = BY_TYPE.get(message.getClass());
		if (kind == null) {
			throw new IllegalArgumentException("A message of unknown type cannot be sent");
		}
		return kind;
	}

	static @Nullable MessageKind<?> named(@Nullable String name) {
		return BY_NAME.get(name);
	}

	void writeData(Message message, MessageWriter out) {
		this.writer.accept(out, this.type.cast(message));
	}

}

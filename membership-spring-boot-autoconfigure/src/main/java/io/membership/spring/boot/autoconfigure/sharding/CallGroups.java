package io.membership.spring.boot.autoconfigure.sharding;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import org.springframework.util.Assert;

/**
 * The format of consecutive calls of one key in one message. The reply answers the first
 * of those calls, and the others have not run. {@code wire-protocol.md} describes it.
 */
final class CallGroups {

	static final int MAX_CALLS = 128;

	/**
	 * No call joins a group beyond this size, and none runs beyond as many of replies.
	 */
	static final int MAX_BYTES = 64 << 10;

	/** No application can choose this name, because it has a control character. */
	private static final String OPERATION = "\tgroup/1";

	private CallGroups() {
	}

	static KeyRequest join(List<KeyRequest> calls) {
		if (calls.size() == 1) {
			return calls.getFirst();
		}
		return new KeyRequest(calls.getFirst().key(), OPERATION,
				calls.stream().mapToInt(KeyRequest::timeoutMillis).max().orElseThrow(),
				pack(calls.stream().map((call) -> call.withKey("").encode()).toList()));
	}

	/**
	 * @throws IllegalArgumentException if the group is malformed
	 */
	static List<KeyRequest> split(KeyRequest request) {
		if (!request.operation().equals(OPERATION)) {
			return List.of(request);
		}
		List<byte[]> parts = unpack(request.envelope());
		Assert.isTrue(parts.size() > 1, "A group of calls has fewer than two calls");
		return parts.stream().map((part) -> KeyRequest.decode(part).withKey(request.key())).toList();
	}

	static KeyReply joinReplies(int calls, List<KeyReply> replies) {
		return (calls == 1) ? replies.getFirst()
				: new KeyReply(KeyReply.Status.OK, pack(replies.stream().map(KeyReply::encode).toList()));
	}

	/** Returns the replies to the first calls, or none if the group was refused. */
	static List<KeyReply> splitReplies(int calls, KeyReply reply) {
		if (calls == 1) {
			return List.of(reply);
		}
		return (reply.status() == KeyReply.Status.OK)
				? unpack(reply.content()).stream().limit(calls).map(KeyReply::decode).toList() : List.of();
	}

	/** Returns the size of one reply within the combined reply of its group. */
	static int sizeOf(KeyReply reply) {
		return Integer.BYTES + Byte.BYTES + reply.content().length;
	}

	private static byte[] pack(List<byte[]> parts) {
		ByteBuffer bytes = ByteBuffer.allocate(parts.stream().mapToInt((part) -> Integer.BYTES + part.length).sum());
		parts.forEach((part) -> bytes.putInt(part.length).put(part));
		return bytes.array();
	}

	private static List<byte[]> unpack(byte[] content) {
		List<byte[]> parts = new ArrayList<>();
		for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining();) {
			int length = (bytes.remaining() >= Integer.BYTES) ? bytes.getInt() : -1;
			Assert.isTrue(length >= 0 && length <= bytes.remaining() && parts.size() < MAX_CALLS,
					"A group of calls or replies is malformed");
			byte[] part = new byte[length];
			bytes.get(part);
			parts.add(part);
		}
		return parts;
	}

}

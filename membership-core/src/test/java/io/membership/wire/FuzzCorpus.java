package io.membership.wire;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Stream;

/**
 * The initial inputs for the fuzz tests, which are packets recorded from Tarantool.
 */
public final class FuzzCorpus {

	private FuzzCorpus() {
	}

	/** Returns the unencrypted packets. */
	static Stream<byte[]> packets() {
		return GoldenVectorsTests.vectors().map(GoldenVectorsTests::plain);
	}

	/**
	 * Returns fuzz inputs that consist of length-prefixed packets. There is one input for
	 * each recorded packet, and one input that contains all of them.
	 * @return the inputs
	 */
	public static Stream<byte[]> conversations() {
		List<byte[]> all = packets().toList();
		return Stream.concat(all.stream().map((packet) -> conversation(List.of(packet))), Stream.of(conversation(all)));
	}

	private static byte[] conversation(List<byte[]> packets) {
		ByteArrayOutputStream out = new ByteArrayOutputStream();
		for (byte[] packet : packets) {
			out.write(packet.length >> Byte.SIZE);
			out.write(packet.length);
			out.writeBytes(packet);
		}
		return out.toByteArray();
	}

}

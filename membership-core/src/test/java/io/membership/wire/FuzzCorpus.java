package io.membership.wire;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Stream;

/**
 * The seed corpus for fuzzing: packets recorded from Tarantool.
 */
public final class FuzzCorpus {

	private FuzzCorpus() {
	}

	/** Returns the unencrypted packets. */
	static Stream<byte[]> datagrams() {
		return GoldenVectorsTests.vectors().map(GoldenVectorsTests::plain);
	}

	/**
	 * Returns sequences of length-prefixed packets: one for each packet, and one with all
	 * packets.
	 * @return the sequences
	 */
	public static Stream<byte[]> conversations() {
		List<byte[]> all = datagrams().toList();
		return Stream.concat(all.stream().map((datagram) -> conversation(List.of(datagram))),
				Stream.of(conversation(all)));
	}

	private static byte[] conversation(List<byte[]> datagrams) {
		ByteArrayOutputStream out = new ByteArrayOutputStream();
		for (byte[] datagram : datagrams) {
			out.write(datagram.length >> Byte.SIZE);
			out.write(datagram.length);
			out.writeBytes(datagram);
		}
		return out.toByteArray();
	}

}

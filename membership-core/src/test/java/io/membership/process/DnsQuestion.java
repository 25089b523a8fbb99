package io.membership.process;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Parses a DNS query and builds responses to it (RFC 1035 §4).
 */
public final class DnsQuestion {

	private static final int HEADER = 12;

	private static final int RESPONSE = 0x8180;

	private static final int NO_SUCH_NAME = 3;

	private static final int CLASS_IN = 1;

	private static final int POINTER_TO_QUESTION = 0xc000 + HEADER;

	private final byte[] id;

	private final byte[] question;

	private final String name;

	private final int type;

	private DnsQuestion(byte[] id, byte[] question, String name, int type) {
		this.id = id;
		this.question = question;
		this.name = name;
		this.type = type;
	}

	/**
	 * Parses a query.
	 * @param packet a packet with one question
	 * @return the query
	 */
	public static DnsQuestion read(byte[] packet) {
		StringBuilder name = new StringBuilder();
		int at = HEADER;
		while (packet[at] != 0) {
			name.append((name.length() > 0) ? "." : "")
				.append(new String(packet, at + 1, packet[at], StandardCharsets.US_ASCII));
			at += packet[at] + 1;
		}
		return new DnsQuestion(Arrays.copyOf(packet, 2), Arrays.copyOfRange(packet, HEADER, at + 5), name.toString(),
				packet[at + 2]);
	}

	/**
	 * Returns the queried name.
	 * @return the dot-separated labels
	 */
	public String name() {
		return this.name;
	}

	/**
	 * Builds an NXDOMAIN response.
	 * @return the packet
	 */
	public byte[] noSuchName() {
		return answer(RESPONSE + NO_SUCH_NAME, 0, List.of());
	}

	/**
	 * Builds a response with the given records, or with none if the query asks for
	 * another type.
	 * @param recordType the type of all records
	 * @param records the data of each record
	 * @return the packet
	 */
	public byte[] answer(int recordType, List<byte[]> records) {
		return answer(RESPONSE, recordType, (this.type == recordType) ? records : List.of());
	}

	private byte[] answer(int flags, int recordType, List<byte[]> records) {
		ByteArrayOutputStream bytes = new ByteArrayOutputStream();
		try (DataOutputStream answer = new DataOutputStream(bytes)) {
			answer.write(this.id);
			answer.writeShort(flags);
			answer.writeShort(1);
			answer.writeShort(records.size());
			answer.writeInt(0);
			answer.write(this.question);
			for (byte[] content : records) {
				answer.writeShort(POINTER_TO_QUESTION);
				answer.writeShort(recordType);
				answer.writeShort(CLASS_IN);
				answer.writeInt(0);
				answer.writeShort(content.length);
				answer.write(content);
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		return bytes.toByteArray();
	}

}

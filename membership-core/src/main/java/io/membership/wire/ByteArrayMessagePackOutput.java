package io.membership.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import io.membership.MemberUri;

/**
 * A {@link MessagePackOutput} that encodes into a growing byte array (MessagePack
 * specification, "Formats"). The array is reused, because a node encodes several messages
 * per second.
 */
final class ByteArrayMessagePackOutput implements MessagePackOutput {

	private static final int INITIAL_CAPACITY = 256;

	private byte[] bytes = new byte[INITIAL_CAPACITY];

	private int size;

	void clear() {
		this.size = 0;
	}

	byte[] toByteArray() {
		return Arrays.copyOf(this.bytes, this.size);
	}

	@Override
	public void nil() {
		put(MessageFormat.NIL.code());
	}

	@Override
	public void bool(boolean value) {
		put(value ? MessageFormat.TRUE.code() : MessageFormat.FALSE.code());
	}

	@Override
	public void integer(long value) {
		if (value >= MIN_FIXINT && value <= Byte.MAX_VALUE) {
			put((byte) value);
		}
		else if (value >= 0) {
			unsigned(value);
		}
		else {
			signed(value);
		}
	}

	private void unsigned(long value) {
		if (value < 1L << Byte.SIZE) {
			put(MessageFormat.UINT8.code(), value, Byte.BYTES);
		}
		else if (value < 1L << Short.SIZE) {
			put(MessageFormat.UINT16.code(), value, Short.BYTES);
		}
		else if (value < 1L << Integer.SIZE) {
			put(MessageFormat.UINT32.code(), value, Integer.BYTES);
		}
		else {
			put(MessageFormat.UINT64.code(), value, Long.BYTES);
		}
	}

	private void signed(long value) {
		if (value >= Byte.MIN_VALUE) {
			put(MessageFormat.INT8.code(), value, Byte.BYTES);
		}
		else if (value >= Short.MIN_VALUE) {
			put(MessageFormat.INT16.code(), value, Short.BYTES);
		}
		else if (value >= Integer.MIN_VALUE) {
			put(MessageFormat.INT32.code(), value, Integer.BYTES);
		}
		else {
			put(MessageFormat.INT64.code(), value, Long.BYTES);
		}
	}

	@Override
	public void uint64(long bits) {
		put(MessageFormat.UINT64.code(), bits, Long.BYTES);
	}

	@Override
	public void float32(float value) {
		put(MessageFormat.FLOAT32.code(), Float.floatToRawIntBits(value), Float.BYTES);
	}

	@Override
	public void float64(double value) {
		put(MessageFormat.FLOAT64.code(), Double.doubleToRawLongBits(value), Double.BYTES);
	}

	@Override
	public void text(String value) {
		byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
		textHeader(utf8.length);
		encoded(utf8);
	}

	@Override
	public void uri(MemberUri value) {
		int length = value.length();
		textHeader(length);
		ensureCapacity(length);
		this.size = value.writeTo(this.bytes, this.size);
	}

	@Override
	public void startMemberState(int elements, MemberUri uri, byte status) {
		int length = uri.length();
		if (length > MAX_FIXSTR_BYTES) {
			arrayHeader(elements);
			uri(uri);
			put(status);
			return;
		}
		ensureCapacity(length + 3);
		byte[] target = this.bytes;
		int start = this.size;
		target[start] = (byte) (MessageFormat.FIXARRAY.code() | elements);
		target[start + 1] = (byte) (MessageFormat.FIXSTR.code() | length);
		uri.writeTo(target, start + 2);
		target[start + 2 + length] = status;
		this.size = start + length + 3;
	}

	private void textHeader(int length) {
		if (length <= MAX_FIXSTR_BYTES) {
			put((byte) (MessageFormat.FIXSTR.code() | length));
		}
		else {
			length(length, MessageFormat.STR8.code(), MessageFormat.STR16.code(), MessageFormat.STR32.code());
		}
	}

	@Override
	public void binary(byte[] value) {
		length(value.length, MessageFormat.BIN8.code(), MessageFormat.BIN16.code(), MessageFormat.BIN32.code());
		encoded(value);
	}

	@Override
	public void extension(byte type, byte[] body) {
		switch (body.length) {
			case 1 -> put(MessageFormat.FIXEXT1.code());
			case 2 -> put(MessageFormat.FIXEXT2.code());
			case 4 -> put(MessageFormat.FIXEXT4.code());
			case 8 -> put(MessageFormat.FIXEXT8.code());
			case 16 -> put(MessageFormat.FIXEXT16.code());
			default ->
				length(body.length, MessageFormat.EXT8.code(), MessageFormat.EXT16.code(), MessageFormat.EXT32.code());
		}
		put(type);
		encoded(body);
	}

	@Override
	public void arrayHeader(int elements) {
		container(elements, MessageFormat.FIXARRAY.code(), MessageFormat.ARRAY16.code(), MessageFormat.ARRAY32.code());
	}

	@Override
	public void mapHeader(int entries) {
		container(entries, MessageFormat.FIXMAP.code(), MessageFormat.MAP16.code(), MessageFormat.MAP32.code());
	}

	private void container(int elements, byte fixed, byte format16, byte format32) {
		if (elements <= MAX_FIX_CONTAINER_SIZE) {
			put((byte) (fixed | elements));
		}
		else {
			length(elements, format16, format32);
		}
	}

	@Override
	public void encoded(byte[] value) {
		ensureCapacity(value.length);
		System.arraycopy(value, 0, this.bytes, this.size, value.length);
		this.size += value.length;
	}

	private void length(int length, byte format8, byte format16, byte format32) {
		if (length < 1 << Byte.SIZE) {
			put(format8, length, Byte.BYTES);
		}
		else {
			length(length, format16, format32);
		}
	}

	private void length(int length, byte format16, byte format32) {
		if (length < 1 << Short.SIZE) {
			put(format16, length, Short.BYTES);
		}
		else {
			put(format32, length, Integer.BYTES);
		}
	}

	private void put(byte single) {
		ensureCapacity(1);
		this.bytes[this.size++] = single;
	}

	/**
	 * Writes a format byte, then the low bytes of a number in big-endian order.
	 */
	private void put(byte format, long number, int length) {
		ensureCapacity(1 + length);
		this.bytes[this.size++] = format;
		for (int shift = (length - 1) * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
			this.bytes[this.size++] = (byte) (number >>> shift);
		}
	}

	private void ensureCapacity(int length) {
		if (length > this.bytes.length - this.size) {
			this.bytes = Arrays.copyOf(this.bytes, Math.max(this.size + length, 2 * this.bytes.length));
		}
	}

}

package io.membership.swim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.WireFormat;

/**
 * A datagram that is being filled: what matters most goes in first, until it is full. It
 * is full when the network would not carry more in one piece. Only its first item, and
 * those that are forced in, may take up to the largest packet size.
 *
 * @param <T> the items, which are one array of the message
 */
public final class Parcel<T> {

	private final WireFormat format;

	private final ToIntFunction<T> sizeOf;

	private final int capacity;

	private final int inOnePiece;

	private final List<T> items = new ArrayList<>();

	/** The bytes of the message, but for the header of the array. */
	private int size;

	/**
	 * Begins a datagram.
	 * @param empty the message without items
	 */
	Parcel(Transport transport, int maxPacketSize, MemberUri to, Message empty, ToIntFunction<T> sizeOf) {
		this.format = transport.format();
		this.sizeOf = sizeOf;
		this.capacity = this.format.capacity(maxPacketSize);
		this.inOnePiece = this.format.capacity(transport.inOnePiece(to, maxPacketSize));
		this.size = this.format.sizeOf(empty) - this.format.sizeOfArrayHeader(0);
	}

	/** Adds an item, and returns whether it fits. */
	public boolean add(T item) {
		return add(item, isEmpty() ? this.capacity : this.inOnePiece);
	}

	/** The same for one that is worth a datagram in several pieces. */
	boolean force(T item) {
		return add(item, this.capacity);
	}

	private boolean add(T item, int limit) {
		int bytes = this.sizeOf.applyAsInt(item);
		if (sizeWith(1, bytes) > limit) {
			return false;
		}
		this.size += bytes;
		return this.items.add(item);
	}

	/** Whether both of two items could be forced in. */
	boolean hasRoomFor(T one, T other) {
		return sizeWith(2, this.sizeOf.applyAsInt(one) + this.sizeOf.applyAsInt(other)) <= this.capacity;
	}

	/** Returns how many more of the same length surely fit. */
	public int roomFor(int bytesOfEach) {
		return Math.max(0, this.inOnePiece - sizeWith(Short.MAX_VALUE, 0)) / bytesOfEach;
	}

	private int sizeWith(int more, int bytes) {
		return this.size + this.format.sizeOfArrayHeader(this.items.size() + more) + bytes;
	}

	public boolean isEmpty() {
		return this.items.isEmpty();
	}

	public List<T> items() {
		return this.items;
	}

}

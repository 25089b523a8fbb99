package io.membership.swim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.WireFormat;

/**
 * Collects the items of one packet until the packet is full. Callers add the most
 * important items first. A packet is full when another item would cause IP fragmentation.
 * Only the first item and forced items may use the maximum packet size.
 *
 * @param <T> the type of the items, which form one array in the message
 */
public final class Parcel<T> {

	private final WireFormat format;

	private final ToIntFunction<T> sizeOf;

	private final int capacity;

	private final int inOnePiece;

	private final List<T> items = new ArrayList<>();

	/** The size of the message in bytes, without the array header. */
	private int size;

	/**
	 * Starts an empty packet.
	 * @param empty the message without items
	 */
	Parcel(Transport transport, int maxPacketSize, MemberUri to, Message empty, ToIntFunction<T> sizeOf) {
		this.format = transport.format();
		this.sizeOf = sizeOf;
		this.capacity = this.format.capacity(maxPacketSize);
		this.inOnePiece = this.format.capacity(transport.inOnePiece(to, maxPacketSize));
		this.size = this.format.sizeOf(empty) - this.format.sizeOfArrayHeader(0);
	}

	/** Adds an item if it fits, and returns whether it was added. */
	public boolean add(T item) {
		return add(item, isEmpty() ? this.capacity : this.inOnePiece);
	}

	/**
	 * Adds an item even if that causes IP fragmentation, and returns whether it fit into
	 * the maximum packet size.
	 */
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

	/** Returns whether two more items fit into the maximum packet size. */
	boolean hasRoomFor(T one, T other) {
		return sizeWith(2, this.sizeOf.applyAsInt(one) + this.sizeOf.applyAsInt(other)) <= this.capacity;
	}

	/**
	 * Returns how many more items of the given size are certain to fit without
	 * fragmentation.
	 */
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

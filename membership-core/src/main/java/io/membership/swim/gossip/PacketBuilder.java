package io.membership.swim.gossip;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

import io.membership.MemberUri;
import io.membership.packet.Message;
import io.membership.packet.WireFormat;
import io.membership.swim.state.Transport;

/**
 * Collects the items of one packet until the packet is full. Callers add the most
 * important items first.
 * <p>
 * There are two size limits. Most items must fit without causing IP fragmentation. The
 * first item, and any item added with {@link #forceAdd}, only has to fit into the
 * configured maximum packet size.
 *
 * @param <T> the type of the items, which form one array in the message
 */
public final class PacketBuilder<T> {

	private final WireFormat format;

	private final ToIntFunction<T> sizeOf;

	private final int capacity;

	private final int unfragmentedCapacity;

	private final List<T> items = new ArrayList<>();

	/** The size of the message in bytes, without the array header. */
	private int size;

	/**
	 * Starts an empty packet.
	 * @param empty the message without items
	 */
	public PacketBuilder(Transport transport, int maxPacketSize, MemberUri to, Message empty, ToIntFunction<T> sizeOf) {
		this.format = transport.format();
		this.sizeOf = sizeOf;
		this.capacity = this.format.capacity(maxPacketSize);
		this.unfragmentedCapacity = this.format.capacity(transport.maxUnfragmentedSize(to, maxPacketSize));
		this.size = this.format.sizeOf(empty) - this.format.sizeOfArrayHeader(0);
	}

	/** Adds an item if it fits, and returns whether it was added. */
	public boolean add(T item) {
		return add(item, isEmpty() ? this.capacity : this.unfragmentedCapacity);
	}

	/**
	 * Adds an item even if that causes IP fragmentation, and returns whether it fit into
	 * the maximum packet size.
	 */
	boolean forceAdd(T item) {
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
	public int roomFor(int itemBytes) {
		return Math.max(0, this.unfragmentedCapacity - sizeWith(Short.MAX_VALUE, 0)) / itemBytes;
	}

	private int sizeWith(int extraItems, int bytes) {
		return this.size + this.format.sizeOfArrayHeader(this.items.size() + extraItems) + bytes;
	}

	public boolean isEmpty() {
		return this.items.isEmpty();
	}

	public List<T> items() {
		return this.items;
	}

}

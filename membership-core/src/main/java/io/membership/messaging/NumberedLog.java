package io.membership.messaging;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The recent entries of a sequence that is numbered from 1, oldest first. Internal API.
 * Not thread-safe.
 *
 * @param <E> the type of the entries
 */
public final class NumberedLog<E extends NumberedLog.Entry> {

	/** Its first {@link #head} elements are dropped, and are removed in bulk. */
	private List<E> entries = new ArrayList<>(0);

	private int head;

	private long last;

	private long size;

	/** Adds an entry, which must not be older than the previous one. */
	public void append(E entry) {
		this.entries.add(entry);
		this.last++;
		this.size += entry.size();
	}

	public E dropOldest() {
		E oldest = this.entries.get(this.head++);
		this.size -= oldest.size();
		if (this.head > this.entries.size() / 8) {
			this.entries = new ArrayList<>(this.entries.subList(this.head, this.entries.size()));
			this.head = 0;
		}
		return oldest;
	}

	/** Returns the sequence of the latest entry. */
	public long last() {
		return this.last;
	}

	/** Returns the sequence up to which the entries are no longer kept. */
	public long dropped() {
		return this.last - (this.entries.size() - this.head);
	}

	/** Returns the total size of the kept entries. */
	public long size() {
		return this.size;
	}

	/** Returns a kept entry. */
	public E get(long sequence) {
		return this.entries.get(indexAfter(sequence - 1));
	}

	/**
	 * Returns the kept entries that follow a sequence. The list is valid until this log
	 * changes.
	 */
	public List<E> after(long sequence) {
		return Collections.unmodifiableList(this.entries.subList(indexAfter(sequence), this.entries.size()));
	}

	private int indexAfter(long sequence) {
		return this.head + (int) Math.max(0, sequence - dropped());
	}

	/** Returns the sequence up to which all entries are dropped, or precede a time. */
	public long lastBefore(long millis) {
		long low = dropped();
		long high = this.last;
		while (low < high) {
			long middle = (low + high) / 2;
			if (get(middle + 1).millis() < millis) {
				low = middle + 1;
			}
			else {
				high = middle;
			}
		}
		return low;
	}

	/** An element of a log. */
	public interface Entry {

		/** Returns when the entry was made, on a monotonic clock. */
		long millis();

		int size();

	}

}

package io.membership.publication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Publication;
import io.membership.message.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * Stores recent events so that this node can forward and retransmit them. Events are
 * evicted when they expire or when the buffer is full. A full buffer never evicts a local
 * event that has not been sent yet.
 */
final class Archive {

	/** The maximum age of an event. */
	static final Duration KEPT = Duration.ofSeconds(30);

	static final int MOST = 1024;

	/**
	 * The size limit. It is raised if two bursts of maximum-size packets need more space.
	 */
	private static final long MOST_BYTES = 1536 * 1024;

	private final LongSupplier clock;

	private final LongPredicate isUntold;

	/** The events by id, in the order in which this node received them. */
	private final Map<Long, Kept> kept = new LinkedHashMap<>(0);

	private long bytes;

	/**
	 * Creates an empty buffer.
	 * @param clock a nanosecond clock that keeps running while the machine is suspended
	 * @param isUntold tests whether an id belongs to a local event that has not been sent
	 * yet
	 */
	Archive(LongSupplier clock, LongPredicate isUntold) {
		this.clock = clock;
		this.isUntold = isUntold;
	}

	/** Stores an event, unless it is too large for this node to forward. */
	void add(Publication publication, long ageNanos, WireFormat format, int maxPacketSize) {
		int size = format.sizeOf(new Message.Published(publication.origin(), List.of(publication), List.of()));
		Kept one = new Kept(publication.id(), publication, this.clock.getAsLong() - ageNanos, size);
		if (size <= maxPacketSize && this.kept.putIfAbsent(one.id, one) == null) {
			this.bytes += size;
			shrinkTo(Math.max(MOST_BYTES, 2L * Budget.AT_ONCE * maxPacketSize));
		}
	}

	private void shrinkTo(long mostBytes) {
		Iterator<Kept> oldest = this.kept.values().iterator();
		while ((size() > MOST || this.bytes > mostBytes) && oldest.hasNext()) {
			Kept each = oldest.next();
			if (!this.isUntold.test(each.id)) {
				this.bytes -= each.bytes;
				oldest.remove();
			}
		}
	}

	int size() {
		return this.kept.size();
	}

	boolean contains(long id) {
		return this.kept.containsKey(id);
	}

	/**
	 * Returns an event with its current age, or {@code null} if it has expired or was
	 * evicted.
	 */
	@Nullable Publication get(long id) {
		Kept found = this.kept.get(id);
		return (found != null && millis(found) <= KEPT.toMillis()) ? found.publication.aged(millis(found)) : null;
	}

	/** Returns the ids of the events from one origin, up to a maximum age. */
	List<Long> of(MemberUri origin, Duration lately) {
		return this.kept.values()
			.stream()
			.filter((each) -> each.publication.origin().equals(origin) && millis(each) <= lately.toMillis())
			.map(Kept::id)
			.toList();
	}

	/**
	 * Returns alternating ids and ages of stored events, newest first. Local events that
	 * have not been sent yet are omitted.
	 */
	List<Long> recent(int skipped, int most) {
		List<Kept> all = new ArrayList<>(this.kept.values());
		Collections.reverse(all);
		return all.stream()
			.skip(skipped)
			.filter((each) -> !this.isUntold.test(each.id))
			.limit(most)
			.flatMap((each) -> Stream.of(each.id, millis(each)))
			.toList();
	}

	/**
	 * Returns the age of an event. Rounding up also compensates for the latency to the
	 * next member.
	 */
	private long millis(Kept one) {
		return -Math.floorDiv(one.bornNanos - this.clock.getAsLong(), TimeUnit.MILLISECONDS.toNanos(1));
	}

	/**
	 * Removes expired events. This scans the whole buffer, so call it from a timer and
	 * not for each event.
	 */
	void expire() {
		this.kept.values().removeIf((each) -> millis(each) > KEPT.toMillis());
		this.bytes = this.kept.values().stream().mapToLong(Kept::bytes).sum();
	}

	private record Kept(long id, Publication publication, long bornNanos, int bytes) {
	}

}

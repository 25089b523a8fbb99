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
 * The publications that others can have from this node, until they are too old or have to
 * make room. One of its own gives way only after it was told.
 */
final class Archive {

	/** How old a publication gets. */
	static final Duration KEPT = Duration.ofSeconds(30);

	static final int MOST = 1024;

	/** More only if this node's own packets are so large that two bursts need more. */
	private static final long MOST_BYTES = 1536 * 1024;

	private final LongSupplier clock;

	private final LongPredicate isUntold;

	/** By their ids, in the order in which this node heard them. */
	private final Map<Long, Kept> kept = new LinkedHashMap<>(0);

	private long bytes;

	/**
	 * Creates an empty archive.
	 * @param clock nanoseconds that go on while the machine is suspended
	 * @param isUntold whether nobody else has a publication yet
	 */
	Archive(LongSupplier clock, LongPredicate isUntold) {
		this.clock = clock;
		this.isUntold = isUntold;
	}

	/** Keeps a publication, unless it is too large to be passed on. */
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

	/** Returns one as old as it is now, {@code null} if it is not kept any more. */
	@Nullable Publication get(long id) {
		Kept found = this.kept.get(id);
		return (found != null && millis(found) <= KEPT.toMillis()) ? found.publication.aged(millis(found)) : null;
	}

	/** Returns the ids of what somebody published lately. */
	List<Long> of(MemberUri origin, Duration lately) {
		return this.kept.values()
			.stream()
			.filter((each) -> each.publication.origin().equals(origin) && millis(each) <= lately.toMillis())
			.map(Kept::id)
			.toList();
	}

	/** Returns ids and ages of some that others may have missed, the last first. */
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

	/** Rounds up, which also makes up for the way to the next member. */
	private long millis(Kept one) {
		return -Math.floorDiv(one.bornNanos - this.clock.getAsLong(), TimeUnit.MILLISECONDS.toNanos(1));
	}

	/** Forgets what is old. That costs what is kept, so it is for timers to call. */
	void expire() {
		this.kept.values().removeIf((each) -> millis(each) > KEPT.toMillis());
		this.bytes = this.kept.values().stream().mapToLong(Kept::bytes).sum();
	}

	private record Kept(long id, Publication publication, long bornNanos, int bytes) {
	}

}

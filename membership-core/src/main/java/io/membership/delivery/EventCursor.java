package io.membership.delivery;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import io.membership.MemberUri;
import io.membership.events.EventBroadcaster;
import io.membership.messaging.LogSender;
import org.jspecify.annotations.Nullable;

/**
 * What this node has received of one series. It holds an event back until all earlier
 * ones are delivered, precede this node's start, or can no longer arrive. All times are
 * nanoseconds since that start. Confined to the protocol thread.
 * <table>
 * <caption>The states of a cursor</caption>
 * <tr>
 * <th>state</th>
 * <th>condition</th>
 * <th>ends when</th>
 * </tr>
 * <tr>
 * <td>new</td>
 * <td>the position is unknown</td>
 * <td>the first event arrives, one arrives whose predecessor precedes the start, a
 * request arrives, or the wait is given up</td>
 * </tr>
 * <tr>
 * <td>current</td>
 * <td>nothing is held</td>
 * <td>an event, a link or a progress report names a sequence beyond the next</td>
 * </tr>
 * <tr>
 * <td>waiting</td>
 * <td>something is held</td>
 * <td>the missing events arrive, a request starts after them, or {@link #shouldGiveUp}
 * holds</td>
 * </tr>
 * <tr>
 * <td>blocked</td>
 * <td>its link is delivered</td>
 * <td>the previous series has ended</td>
 * </tr>
 * </table>
 * The position never decreases. Each sequence that it passes is delivered, reported as
 * missed, or from before this node's start.
 */
final class EventCursor {

	private static final long UNKNOWN = -1;

	/** Gossip may drop an event from this long after the start as one from before it. */
	static final long START_MARGIN = TimeUnit.MILLISECONDS.toNanos(1200);

	/** The time without progress after which the origin is asked, and asked again. */
	private static final long ASK_DELAY = TimeUnit.SECONDS.toNanos(1);

	/** The time without progress after which an event within the margin is given up. */
	private static final long START_PATIENCE = 2 * ASK_DELAY;

	/**
	 * The time without progress after which an expired event is given up. A request that
	 * is under way has then timed out.
	 */
	private static final long PATIENCE = LogSender.TIMEOUT.toNanos();

	private static final long RETENTION = EventBroadcaster.MAX_AGE.toNanos();

	private final MemberUri origin;

	private final long series;

	private final LongConsumer onMissed;

	/**
	 * The suspensions of this node, which its uptime lacks. An event that seems to
	 * precede the start by less than that may have followed it, so its loss is reported.
	 */
	private final LongSupplier suspended;

	private final NavigableMap<Long, Held> held = new TreeMap<>();

	/** The sequence up to which no event is expected any more. */
	private long position = UNKNOWN;

	/** The sequence of the last event, once a later series has named it. */
	private long end = Long.MAX_VALUE;

	/** When the series' first event was published, or a time before the start. */
	private long firstAt = -1;

	private long heldBytes;

	private long progressAt;

	private long askedAt;

	/** Whether the previous series of the origin has yet to end. */
	private boolean isBlocked;

	/**
	 * Whether the origin is no member any more. It has then sent what this node lacked,
	 * or has crashed, and cannot correct a doubtful age.
	 */
	private boolean hasOriginLeft;

	EventCursor(MemberUri origin, long series, LongConsumer onMissed, LongSupplier suspended) {
		this.origin = origin;
		this.series = series;
		this.onMissed = onMissed;
		this.suspended = suspended;
	}

	MemberUri origin() {
		return this.origin;
	}

	long series() {
		return this.series;
	}

	long position() {
		return Math.max(0, this.position);
	}

	/** Returns the position for the origin, which knows no sequence beyond the end. */
	long confirmed() {
		return Math.min(position(), this.end);
	}

	boolean isWaiting() {
		return !this.held.isEmpty();
	}

	/** Returns when the event was published for which the held ones wait. */
	private long awaitedAt() {
		return previousAt(this.held.firstEntry().getValue());
	}

	private long previousAt(Held event) {
		return this.hasOriginLeft ? event.previousAt.stated() : event.previousAt.cautious();
	}

	void setOriginLeft(boolean hasLeft) {
		this.hasOriginLeft = hasLeft;
	}

	long heldBytes() {
		return this.heldBytes;
	}

	/**
	 * Delivers an event as soon as it is in order, unless it was delivered or given up.
	 * @param previousAt when its predecessor was published
	 */
	void offer(long sequence, PublicationTime previousAt, int bytes, Runnable delivery, long now) {
		Held known = this.held.get(sequence);
		if (sequence > this.position && (known == null || known.delivery == null)) {
			hold(sequence, new Held(previousAt, bytes, delivery), now);
		}
	}

	/**
	 * Corrects when the predecessor of a held event was published, if that is earlier
	 * than assumed. The time decides whether a new cursor reports the predecessor.
	 */
	void backdate(long sequence, PublicationTime previousAt, long now) {
		Held known = this.held.get(sequence);
		if (this.position == UNKNOWN && known != null) {
			hold(sequence, new Held(known.previousAt.earliest(previousAt), known.bytes, known.delivery), now);
		}
	}

	/**
	 * Waits for the events up to a sequence, as if their successor had arrived.
	 * @param lastAt when the event with that sequence was published
	 * @param seriesAt when the first event of the series was published
	 */
	void expect(long last, PublicationTime lastAt, long seriesAt, int bytes, long now) {
		// Such a wait would be given up silently, although the events may still arrive
		boolean isNearStart = this.position == UNKNOWN && lastAt.stated() < START_MARGIN;
		if (last > this.position && !isNearStart && !this.held.containsKey(last + 1)) {
			this.firstAt = seriesAt;
			hold(last + 1, new Held(lastAt, bytes, null), now);
		}
	}

	/**
	 * Runs an action as soon as the series' last event is delivered or given up.
	 * @param lastAt when that event was published
	 */
	void onEnd(long last, PublicationTime lastAt, int bytes, Runnable action, long now) {
		if (this.position >= last) {
			action.run();
		}
		else {
			this.end = last;
			hold(last + 1, new Held(lastAt, bytes, action), now);
		}
	}

	private void hold(long sequence, Held event, long now) {
		this.progressAt = isWaiting() ? this.progressAt : now;
		Held replaced = this.held.put(sequence, event);
		this.heldBytes += event.bytes - ((replaced != null) ? replaced.bytes : 0);
		advance(now);
	}

	void block() {
		this.isBlocked = true;
	}

	void unblock(long now) {
		this.isBlocked = false;
		this.progressAt = now;
		advance(now);
	}

	private void advance(long now) {
		while (!this.isBlocked && isWaiting() && isNext(this.held.firstEntry())) {
			Map.Entry<Long, Held> next = this.held.pollFirstEntry();
			this.heldBytes -= next.getValue().bytes;
			Runnable delivery = next.getValue().delivery;
			this.position = (delivery != null) ? next.getKey() : next.getKey() - 1;
			this.progressAt = now;
			if (delivery != null) {
				delivery.run();
			}
		}
	}

	private boolean isNext(Map.Entry<Long, Held> event) {
		return event.getKey() == position() + 1 || (this.position == UNKNOWN
				&& event.getValue().previousAt.cautious() + this.suspended.getAsLong() < 0);
	}

	/**
	 * Returns whether an event of a request is the next one. A request continues the
	 * series as long as that holds, with {@link #deliver}.
	 */
	boolean expects(long sequence) {
		return !this.isBlocked && sequence == this.position + 1;
	}

	void deliver(long sequence, Runnable delivery, long now) {
		this.position = sequence;
		this.progressAt = now;
		delivery.run();
		advance(now);
	}

	/**
	 * Gives up the missing events up to a sequence, because the origin will not send
	 * them.
	 * @param lastAt when the event with that sequence was published
	 * @param firstAt when the first event of the series was published
	 */
	void onRequestAfter(long last, long lastAt, long firstAt, long now) {
		this.progressAt = now;
		if (this.position == UNKNOWN) {
			boolean holdsEarlier = isWaiting() && this.held.firstKey() <= last;
			long before = holdsEarlier ? this.held.firstKey() - 1 : last;
			begin(before, holdsEarlier ? awaitedAt() : lastAt, firstAt);
		}
		skipTo(last, now);
	}

	/**
	 * Chooses the position of a series of which nothing has been delivered. If the series
	 * is older than this node, only the latest missing event is known to count.
	 */
	private void begin(long missing, long missingAt, long firstAt) {
		if (missing == 0 || missingAt + this.suspended.getAsLong() < START_MARGIN) {
			this.position = missing;
		}
		else {
			this.position = (firstAt >= 0) ? 0 : missing - 1;
		}
	}

	private void skipTo(long last, long now) {
		advance(now);
		while (!this.isBlocked && this.position < last) {
			long missing = isWaiting() ? Math.min(last, this.held.firstKey() - 1) : last;
			this.onMissed.accept(missing - this.position);
			this.position = missing;
			this.progressAt = now;
			advance(now);
		}
	}

	/**
	 * Gives up the events that the first held event waits for, or else all reported ones.
	 */
	void giveUp(long now) {
		this.isBlocked = false;
		if (this.position == UNKNOWN) {
			begin(this.held.firstKey() - 1, awaitedAt(), this.firstAt);
		}
		skipTo(firstDeliverable().orElse(this.held.lastEntry()).getKey() - 1, now);
	}

	private Optional<Map.Entry<Long, Held>> firstDeliverable() {
		return this.held.entrySet().stream().filter((event) -> event.getValue().delivery != null).findFirst();
	}

	/** Returns whether the awaited events can no longer arrive. */
	boolean shouldGiveUp(long now) {
		if (this.isBlocked || !isWaiting()) {
			return false;
		}
		long idle = now - this.progressAt;
		if (this.position == UNKNOWN && awaitedAt() < START_MARGIN) {
			return idle >= START_PATIENCE;
		}
		// The origin sends reported events however old they are, and they delay no other
		return firstDeliverable().map((event) -> now - previousAt(event.getValue()) > RETENTION && idle >= PATIENCE)
			.orElse(idle > RETENTION);
	}

	/** Returns whether it is time to ask the origin for the awaited events. */
	boolean tryAsk(long now) {
		// Gossip may never bring an event from just after this node's start
		long delay = (this.position == UNKNOWN && this.askedAt == 0) ? 0 : ASK_DELAY;
		boolean isDue = !this.isBlocked && isWaiting() && now - Math.max(this.progressAt, this.askedAt) >= delay;
		this.askedAt = isDue ? now : this.askedAt;
		return isDue;
	}

	/**
	 * @param delivery is {@code null} if only the predecessor is known to exist
	 */
	private record Held(PublicationTime previousAt, int bytes, @Nullable Runnable delivery) {
	}

}

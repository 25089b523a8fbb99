package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Publication;
import org.jspecify.annotations.Nullable;

/**
 * The published events that this node knows, its own included, and which others are news.
 * <p>
 * Members keep an event for some time, in which others can ask for it, and never take in
 * one that is older. They know its id for twice that time, and after that how far its
 * series had got. So nobody hears it twice, whatever age it claims. Who has begun later
 * than the event was published, after a restart for instance, does not take it in at all.
 * <p>
 * Others choose the keys of these maps. They are numbers, which a map holds in a tree if
 * many fall into one slot.
 */
final class EventMemory extends Part {

	/** How old an event gets. */
	static final Duration KEPT = Duration.ofSeconds(30);

	static final int MOST_KEPT = 1024;

	/** More only if this node's own packets are so large that two bursts need more. */
	static final long MOST_BYTES = 1536 * 1024;

	/** More than twice as many as the budget allows while they are known. */
	static final int MOST_KNOWN = 8192;

	/** By their ids, in the order in which this node heard them. */
	private final Map<Long, Kept> kept = new LinkedHashMap<>(0);

	private long keptBytes;

	/** The ids of this node's own events that nobody else has yet. */
	private final Set<Long> untold = new HashSet<>(0);

	/** By their ids, in the same order. */
	private final Map<Long, Known> known = new LinkedHashMap<>(0);

	/** For each series the highest number of an event whose id is forgotten. */
	private final Map<Long, Long> past = new LinkedHashMap<>(0, 0.75f, true);

	/** Events of about when this node began, and from which uptime on they count. */
	private final Map<Long, Long> borderline = new HashMap<>(0);

	private long begunNanos;

	EventMemory(Context context) {
		super(context);
	}

	/** Takes in that this node begins: what was published before is not for it. */
	void begin() {
		this.begunNanos = this.environment.nanoTime();
	}

	/** Returns the age of what is read now; all that is too old is equally old. */
	long age(long toldMillis) {
		return TimeUnit.MILLISECONDS.toNanos(Math.min(toldMillis, KEPT.toMillis() + 1)) + this.clock.waited();
	}

	/** Returns how long ago this node began. */
	long uptime() {
		return this.environment.nanoTime() - this.begunNanos;
	}

	boolean isKnown(long id) {
		return this.known.containsKey(id);
	}

	/**
	 * Takes in that somebody has an event.
	 * @return whether it is news, as far as its id and age tell
	 */
	boolean offered(long id, long ageNanos) {
		if (isKnown(id) || ageNanos > KEPT.toNanos()) {
			return false;
		}
		if (ageNanos <= uptime()) {
			return true;
		}
		if (this.borderline.size() < MOST_KNOWN || this.borderline.containsKey(id)) {
			this.borderline.put(id, Long.MAX_VALUE);
		}
		return false;
	}

	/** Whether this event, or a later one of its series, was heard long ago. */
	boolean isPast(Publication event) {
		return event.number() <= this.past.getOrDefault(event.series(), 0L);
	}

	/**
	 * Whether an event that was passed on is younger than this node, although a short
	 * pause on its way may have gone unnoticed. Where that matters, the origin and all
	 * others get some time to say that it is older.
	 * @param originKnown whether that time can begin
	 */
	boolean isSurelyYounger(long id, long ageNanos, boolean originKnown) {
		long unnoticed = Math.min(this.clock.unnoticed(), KEPT.toNanos());
		// Where members disagree somebody did pause, and this node may have as well
		int pauses = (this.borderline.getOrDefault(id, 0L) == Long.MAX_VALUE) ? 3 : 1;
		if (ageNanos + pauses * unnoticed <= uptime()) {
			return true;
		}
		if (originKnown && this.borderline.size() < MOST_KNOWN) {
			this.borderline.putIfAbsent(id, uptime() + unnoticed / 2);
		}
		return uptime() >= this.borderline.getOrDefault(id, Long.MAX_VALUE);
	}

	/** Remembers an event that this node publishes now. */
	void addOwn(Publication event) {
		this.untold.add(event.id());
		add(event, 0);
	}

	/** Remembers an event, and keeps it unless it is too large to be passed on. */
	void add(Publication event, long ageNanos) {
		know(event);
		int bytes = this.environment.format().sizeOf(new Message.Published(event.origin(), List.of(event), List.of()));
		int packet = options().maxPacketSize();
		if (bytes <= packet && this.kept.putIfAbsent(event.id(),
				new Kept(event, this.clock.nanoTime() - ageNanos, bytes)) == null) {
			this.keptBytes += bytes;
			shrinkTo(Math.max(MOST_BYTES, 2L * EventBudget.AT_ONCE * packet));
		}
	}

	private void shrinkTo(long bytes) {
		Iterator<Map.Entry<Long, Kept>> oldest = this.kept.entrySet().iterator();
		while ((this.kept.size() > MOST_KEPT || this.keptBytes > bytes) && oldest.hasNext()) {
			Map.Entry<Long, Kept> each = oldest.next();
			if (!this.untold.contains(each.getKey())) {
				this.keptBytes -= each.getValue().bytes;
				oldest.remove();
			}
		}
	}

	/** Remembers that an event is no news. */
	void know(Publication event) {
		this.known.put(event.id(),
				new Known(event.series(), event.number(), this.environment.nanoTime() + 2 * KEPT.toNanos()));
		forgetIds();
	}

	/** Where there are too many, a late event is lost, and none is heard twice. */
	private void forgetIds() {
		long now = this.environment.nanoTime();
		Iterator<Known> oldest = this.known.values().iterator();
		while (oldest.hasNext()) {
			Known each = oldest.next();
			if (each.untilNanos - now > 0 && this.known.size() <= MOST_KNOWN) {
				return;
			}
			this.past.merge(each.series, each.number, Math::max);
			if (this.past.size() > MOST_KNOWN) {
				this.past.remove(this.past.keySet().iterator().next());
			}
			oldest.remove();
		}
	}

	/** Returns an event as old as it is now, {@code null} if it is not kept any more. */
	@Nullable Publication get(long id) {
		Kept found = this.kept.get(id);
		return (found != null && !isOld(found)) ? found.event.aged(millis(found)) : null;
	}

	/** Returns the ids of this node's events that are not told yet, or young. */
	Queue<Long> own(MemberUri self, Duration young) {
		Queue<Long> own = new ArrayDeque<>();
		this.kept.forEach((id, each) -> {
			if (this.untold.contains(id) || (each.event.origin().equals(self) && millis(each) <= young.toMillis())) {
				own.add(id);
			}
		});
		return own;
	}

	/** Takes in that an event had its turn to be sent. */
	void told(long id) {
		this.untold.remove(id);
	}

	/** Returns how many events others can have. */
	int size() {
		return this.kept.size();
	}

	/**
	 * Returns ids and ages of what others may have missed, beginning with the event that
	 * was heard last.
	 * @param skipped how many events to leave out before
	 * @param most how many events to tell of
	 */
	List<Long> recent(int skipped, int most) {
		List<Map.Entry<Long, Kept>> all = new ArrayList<>(this.kept.entrySet());
		Collections.reverse(all);
		List<Long> recent = new ArrayList<>();
		all.stream()
			.skip(skipped)
			.filter((each) -> !this.untold.contains(each.getKey()))
			.limit(most)
			.forEach((each) -> {
				recent.add(each.getKey());
				recent.add(millis(each.getValue()));
			});
		return recent;
	}

	private boolean isOld(Kept event) {
		return this.clock.nanoTime() - event.bornNanos > KEPT.toNanos();
	}

	/** Rounds up, which also makes up for the way to the next member. */
	private long millis(Kept event) {
		long millisecond = TimeUnit.MILLISECONDS.toNanos(1);
		return (this.clock.nanoTime() - event.bornNanos + millisecond - 1) / millisecond;
	}

	/** Forgets what is old. That costs what is kept, so it is for timers to call. */
	void expire() {
		this.kept.values().removeIf(this::isOld);
		this.keptBytes = this.kept.values().stream().mapToLong(Kept::bytes).sum();
		forgetIds();
		if (uptime() > 2 * KEPT.toNanos()) {
			this.borderline.clear();
		}
	}

	/** Whether there is nothing left to forget. */
	boolean isEmpty() {
		return this.known.isEmpty() && this.kept.isEmpty();
	}

	/**
	 * An event that others can have.
	 *
	 * @param event as it was when it was heard
	 * @param bornNanos when it was published, by {@link Clock#nanoTime()}
	 * @param bytes its size in a datagram
	 */
	private record Kept(Publication event, long bornNanos, int bytes) {

	}

	private record Known(long series, long number, long untilNanos) {

	}

}

package io.membership.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

import io.membership.Evidence;
import io.membership.Member;
import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;

/**
 * Writes down what became of members, a line for each. Where the same happens to many at
 * once, as when this node joins a large mesh, a line each tells nobody more: all but the
 * first few are one line together, and lines of their own only at the level DEBUG.
 */
public final class MemberLog {

	/** How many of a kind have a line each. */
	private static final int MOST = 10;

	/** In which time they are counted, and after which the others have their line. */
	private static final long WINDOW = TimeUnit.SECONDS.toNanos(10);

	/** How many of them are named there. */
	private static final int MOST_NAMED = 50;

	/** What a member calls its service must not look like another part of a line. */
	private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}._:/-]{1,64}");

	private static final Logger logger = LoggerFactory.getLogger("io.membership.swim.MemberTable");

	private final LongSupplier nanoTime;

	private final Map<Kind, Burst> bursts = new LinkedHashMap<>(0);

	/** Who restarted last: one restart may be two events. */
	private @Nullable Member restarted;

	/**
	 * Creates the log of one node.
	 * @param nanoTime its monotonic clock
	 */
	public MemberLog(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Writes down a change of status, a restart or a removal.
	 * @param change describes any change, if lines are written at all
	 */
	public synchronized void write(Supplier<MembershipEvent> change) {
		if (!logger.isInfoEnabled()) {
			return;
		}
		MembershipEvent event = change.get();
		Member member = event.member();
		if (event instanceof MemberStatusChangedEvent changed) {
			write(new Kind(Objects.toString(changed.previous(), "unknown"), member.status(), false), member,
					event.evidence());
		}
		else if (event instanceof MemberRemovedEvent
				|| (event.evidence().restarted() && !member.equals(this.restarted))) {
			write(new Kind(null, member.status(), event instanceof MemberRemovedEvent), member, event.evidence());
		}
		this.restarted = event.evidence().restarted() ? member : null;
	}

	private void write(Kind kind, Member member, Evidence evidence) {
		sumUp();
		Level level = this.bursts.computeIfAbsent(kind, Burst::new).count(member.uri());
		if (!logger.isEnabledForLevel(level)) {
			return;
		}
		String service = serviceOf(member);
		LoggingEventBuilder line = kind.describe(logger.atLevel(level)
			.addKeyValue("membership.uri", member.uri().toString())
			.addKeyValue("membership.status", member.status().displayName())
			.addKeyValue("membership.incarnation", member.incarnation())
			.addKeyValue("membership.cause", evidence.cause().displayName())
			.addKeyValue("membership.evidence", evidence.toString()));
		line = (service != null) ? line.addKeyValue("membership.service", service) : line;
		line = evidence.restarted() ? line.addKeyValue("membership.restarted", true) : line;
		line.log("member={}{} {}{} evidence=\"{}\"", member.uri(), (service != null) ? " service=" + service : "", kind,
				kind.removed() ? "" : " incarnation=" + member.incarnation(), evidence);
	}

	/** People know members by that (docs/discovery.md, "Layout of the payload"). */
	private static @Nullable String serviceOf(Member member) {
		return (member.payload().get("discovery") instanceof Map<?, ?> description
				&& description.get("s") instanceof String name && PLAIN.matcher(name).matches()) ? name : null;
	}

	/** Writes down what happened to many whose time is over. */
	public synchronized void sumUp() {
		if (!this.bursts.isEmpty()) {
			this.bursts.values().removeIf((burst) -> burst.endsAfter(WINDOW));
		}
	}

	/** Writes down all that is not written down yet. */
	public synchronized void close() {
		this.bursts.values().removeIf((burst) -> burst.endsAfter(0));
	}

	/**
	 * What happens to members.
	 *
	 * @param was the status before, {@code null} for a restart or a removal
	 * @param status the status after it, or the last one
	 * @param removed whether the member is forgotten
	 */
	private record Kind(@Nullable String was, MemberStatus status, boolean removed) {

		LoggingEventBuilder describe(LoggingEventBuilder line) {
			return this.removed ? line.addKeyValue("membership.removed", true)
					: (this.was != null) ? line.addKeyValue("membership.previous", this.was) : line;
		}

		@Override
		public String toString() {
			return this.removed ? "removed"
					: (this.was != null) ? "status=" + this.status + " was=" + this.was : "restarted";
		}

	}

	/** The same, within a short time. */
	private final class Burst {

		private final Kind kind;

		private final long begunNanos = MemberLog.this.nanoTime.getAsLong();

		private int count;

		/** Some of those that have no line of their own. */
		private final List<MemberUri> others = new ArrayList<>(0);

		Burst(Kind kind) {
			this.kind = kind;
		}

		/** Returns the level of a line: whoever is one of many will be in theirs. */
		Level count(MemberUri member) {
			this.count++;
			if (this.count > MOST && this.others.size() < MOST_NAMED) {
				this.others.add(member);
			}
			return (this.count > MOST) ? Level.DEBUG : Level.INFO;
		}

		/** Whether it has lasted so long; then the others get their line. */
		boolean endsAfter(long nanos) {
			boolean isOver = MemberLog.this.nanoTime.getAsLong() - this.begunNanos >= nanos;
			int more = this.count - MOST;
			if (isOver && more > 0) {
				this.kind
					.describe(logger.atInfo()
						.addKeyValue("membership.members", more)
						.addKeyValue("membership.status", this.kind.status().displayName()))
					.log("{} more members {}: {}{}", more, this.kind, this.others,
							(more > MOST_NAMED) ? " and " + (more - MOST_NAMED) + " others" : "");
			}
			return isOver;
		}

	}

}

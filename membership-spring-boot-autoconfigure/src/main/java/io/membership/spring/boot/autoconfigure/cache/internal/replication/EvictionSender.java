package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.messaging.EvictionTopic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the {@link EvictionLog} to each member over the connections for messages, and
 * knows which members need events instead. Thread-safe.
 */
final class EvictionSender {

	/** The time without a reply after which a member also gets events. */
	static final long PATIENCE_MILLIS = 400;

	/**
	 * How long a dead member without a connection still gets events. The other members
	 * keep them for it, in case it returns.
	 */
	static final long OUTAGE_MILLIS = 20_000;

	/**
	 * How long a new member may have been in the cluster before this node has heard of
	 * it.
	 */
	private static final long JOIN_DELAY_MILLIS = 2000;

	/**
	 * Covers the error with which a receiver estimates the time of a skipped eviction.
	 */
	private static final long JOIN_MARGIN_MILLIS = 1000;

	private static final long RETRY_DELAY_MILLIS = 500;

	private static final Duration TIMEOUT = Duration.ofSeconds(5);

	/** After this time, an error must have lost a request or its outcome. */
	static final long LOST_REQUEST_MILLIS = TIMEOUT.toMillis() + 2000;

	/**
	 * How long requests must fail, while the member answers pings, until TCP counts as
	 * blocked. That takes at least three timeouts.
	 */
	static final long BLOCKED_MILLIS = 12_000;

	private static final Logger logger = LoggerFactory.getLogger(EvictionSender.class);

	private final EvictionLog log;

	private final @Nullable EvictionTopic topic;

	private final LongSupplier millis;

	private final Function<MemberUri, CompletableFuture<ProbeResult>> ping;

	private Map<MemberUri, Cursor> cursors = Map.of();

	private long receiversVersion = -1;

	private boolean isStopping;

	/**
	 * Creates a sender.
	 * @param topic the topic, or {@code null} for a node that can only publish events
	 */
	EvictionSender(EvictionLog log, @Nullable EvictionTopic topic, LongSupplier millis,
			Function<MemberUri, CompletableFuture<ProbeResult>> ping) {
		this.ping = ping;
		this.log = log;
		this.topic = topic;
		this.millis = millis;
	}

	/** Sends a request to each member that lacks evictions and has none in flight. */
	void sendDue() {
		if (this.topic == null) {
			return;
		}
		long now = this.millis.getAsLong();
		List<Request> due = new ArrayList<>();
		synchronized (this) {
			updateCursors(this.topic, now);
			for (Cursor cursor : this.cursors.values()) {
				if (cursor.isInFlight && now - cursor.sentAt >= LOST_REQUEST_MILLIS) {
					cursor.onFailure(now);
				}
				if (cursor.isDue(now)) {
					due.add(cursor.beginRequest(now));
				}
			}
		}
		send(due, now);
	}

	private void updateCursors(EvictionTopic members, long now) {
		long version = members.receiversVersion();
		if (version == this.receiversVersion) {
			return;
		}
		Map<MemberUri, Cursor> updated = new TreeMap<>();
		for (EvictionTopic.Receiver receiver : members.receivers()) {
			Cursor cursor = this.cursors.get(receiver.uri());
			if (cursor == null || !Objects.equals(cursor.bootId, receiver.bootId())) {
				cursor = new Cursor(receiver, this.log.lastBefore(now - JOIN_DELAY_MILLIS));
			}
			cursor.update(receiver.isRunning(), receiver.hasTopic() && members.canSend(), now);
			updated.put(receiver.uri(), cursor);
		}
		this.cursors = updated;
		this.receiversVersion = version;
	}

	/** Members that are up to date have the same position, and share one encoding. */
	private void send(List<Request> requests, long now) {
		Request encodedFor = null;
		byte[] content = new byte[0];
		for (Request request : requests) {
			if (encodedFor == null || !request.hasSameContent(encodedFor)) {
				encodedFor = request;
				content = EvictionRequestCodec.encode((request.after < 0) ? EvictionBatch.empty(this.log.source())
						: this.log.batchAfter(request.after, request.skipUntil, now));
			}
			Objects.requireNonNull(this.topic)
				.request(request.cursor.member, content, TIMEOUT, (reply) -> onDone(request.cursor, now, reply));
		}
	}

	private void onDone(Cursor cursor, long sentAt, byte @Nullable [] content) {
		EvictionRequestCodec.Reply reply = (content != null) ? EvictionRequestCodec.Reply.decode(content) : null;
		long now = this.millis.getAsLong();
		Request next;
		synchronized (this) {
			if (!cursor.isInFlight || cursor.sentAt != sentAt) {
				return;
			}
			if (reply == null || reply.position() > this.log.last()) {
				cursor.onFailure(now);
			}
			else {
				cursor.onReply(reply.position(),
						this.log.lastBefore(sentAt - reply.memberMillis() - JOIN_MARGIN_MILLIS));
			}
			if (content != null) {
				cursor.blockedMillis = 0;
			}
			next = cursor.isDue(now) ? cursor.beginRequest(now) : null;
		}
		if (next != null) {
			send(List.of(next), now);
		}
		else if (content == null && !cursor.isReportedAsBlocked) {
			// A member that has crashed, hangs or is cut off answers no ping either
			long lost = Math.min(now - sentAt, TIMEOUT.toMillis()) + RETRY_DELAY_MILLIS;
			Future<?> _ = this.ping.apply(cursor.member).thenAccept((result) -> onPinged(cursor, result, lost));
		}
	}

	private void onPinged(Cursor cursor, ProbeResult result, long lostMillis) {
		synchronized (this) {
			cursor.blockedMillis = (result instanceof ProbeResult.Alive) ? cursor.blockedMillis + lostMillis : 0;
			if (cursor.blockedMillis < BLOCKED_MILLIS || cursor.isReportedAsBlocked) {
				return;
			}
			cursor.isReportedAsBlocked = true;
		}
		logger
			.warn("A member gets its cache evictions as events, because it answers over UDP but not over TCP: member={}. "
					+ "Events are slower, and a burst of evictions clears its caches. Open its TCP port {} for the other "
					+ "instances in the firewall or network policy.", cursor.member, cursor.member.port());
	}

	/** Returns the sequence after which some member needs the evictions as events. */
	synchronized long eventsNeededAfter() {
		long now = this.millis.getAsLong();
		long last = this.log.last();
		long position = last;
		boolean isNeeded = false;
		for (Cursor cursor : this.cursors.values()) {
			long received = Math.max(cursor.firstEventAfter, cursor.position);
			isNeeded |= cursor.needsEvents(now) && received < last;
			// Events never go back, so they must also cover the member that fails next
			if (cursor.isRunning || cursor.needsEvents(now)) {
				position = Math.min(position, received);
			}
		}
		return (this.topic == null) ? 0 : isNeeded ? position : last;
	}

	/** Makes every member that lacks evictions need events, because this node stops. */
	synchronized void stopWaiting() {
		this.isStopping = true;
	}

	/**
	 * Returns whether a running member has yet to confirm evictions over its connection.
	 */
	synchronized boolean hasUnconfirmed() {
		return this.cursors.values().stream().anyMatch(Cursor::lacksEvictions);
	}

	/** Returns whether such a member gets no events yet. */
	synchronized boolean expectsReply() {
		long now = this.millis.getAsLong();
		return this.cursors.values().stream().anyMatch((cursor) -> cursor.lacksEvictions() && !cursor.needsEvents(now));
	}

	/**
	 * A request that is about to be sent.
	 *
	 * @param after the member's position, or -1 to ask for it
	 */
	private record Request(Cursor cursor, long after, long skipUntil) {

		boolean hasSameContent(Request other) {
			return this.after == other.after
					&& Math.max(this.after, this.skipUntil) == Math.max(other.after, other.skipUntil);
		}

	}

	/** What one process of a member has received. Guarded by the sender. */
	private final class Cursor {

		private final MemberUri member;

		private final @Nullable Long bootId;

		private final long firstEventAfter;

		private boolean isRunning;

		private boolean hasConnection;

		private @Nullable Long diedAt;

		/** The sequence that the member has last confirmed. */
		private long position;

		/**
		 * After a failure, the member may have more than {@link #position}, or be a new
		 * process.
		 */
		private boolean isPositionKnown;

		/** The sequence up to which the evictions precede the member's join. */
		private long skipUntil;

		private boolean isInFlight;

		private long sentAt;

		/** When the first request since the last reply was sent. */
		private @Nullable Long unansweredSince;

		private @Nullable Long failedAt;

		/** For how long requests have failed although the member has answered pings. */
		private long blockedMillis;

		private volatile boolean isReportedAsBlocked;

		Cursor(EvictionTopic.Receiver receiver, long firstEventAfter) {
			this.member = receiver.uri();
			this.bootId = receiver.bootId();
			this.firstEventAfter = firstEventAfter;
		}

		void update(boolean runs, boolean acceptsConnection, long now) {
			if (runs != this.isRunning) {
				this.diedAt = runs ? null : now;
				this.unansweredSince = this.isInFlight ? now : null;
				this.failedAt = null;
			}
			this.isRunning = runs;
			this.hasConnection = acceptsConnection;
		}

		boolean lacksEvictions() {
			return this.isRunning && this.hasConnection && this.position < EvictionSender.this.log.last();
		}

		boolean isDue(long now) {
			return !this.isInFlight && (this.failedAt == null || now - this.failedAt >= RETRY_DELAY_MILLIS)
					&& lacksEvictions();
		}

		boolean needsEvents(long now) {
			if (!this.hasConnection || EvictionSender.this.isStopping) {
				return this.isRunning || (this.diedAt != null && now - this.diedAt < OUTAGE_MILLIS);
			}
			return this.isRunning && this.unansweredSince != null && now - this.unansweredSince >= PATIENCE_MILLIS;
		}

		Request beginRequest(long now) {
			this.isInFlight = true;
			this.sentAt = now;
			this.unansweredSince = Objects.requireNonNullElse(this.unansweredSince, now);
			return new Request(this, this.isPositionKnown ? this.position : -1, this.skipUntil);
		}

		void onReply(long confirmed, long lastBeforeJoin) {
			this.isInFlight = false;
			this.isPositionKnown = true;
			this.position = confirmed;
			this.skipUntil = lastBeforeJoin;
			this.unansweredSince = null;
			this.failedAt = null;
		}

		void onFailure(long now) {
			this.isInFlight = false;
			this.isPositionKnown = false;
			this.failedAt = now;
		}

	}

}

package io.membership.node;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.MemberUri;
import io.membership.MembershipObserver.MessageType;
import io.membership.message.Message;
import io.membership.support.Latest;
import io.membership.swim.Environment;

/**
 * Detects that packets exceed the path MTU, and logs a warning with the fix. Such a
 * network drops large packets silently while small packets arrive.
 * <p>
 * The detector tracks requests that are large or have large responses. It warns when a
 * peer leaves several of them unanswered although other packets from that peer arrive. It
 * also warns when the operating system repeatedly fails to send large packets but sends
 * small ones. The text of that error is localized, so it is not examined. Confined to the
 * protocol thread.
 */
final class LostDatagrams {

	static final int SAFE_BYTES = Environment.SAFE_BYTES;

	/** The number of consecutive losses that are attributed to other causes. */
	static final int TOLERATED = 4;

	private static final int MOST_PEERS = 1024;

	/** The loss count restarts if two requests are further apart than this. */
	private static final long MEMORY = TimeUnit.SECONDS.toNanos(30);

	private static final long PAUSE = TimeUnit.MINUTES.toNanos(10);

	private static final Logger logger = LoggerFactory.getLogger(LostDatagrams.class);

	private final IntSupplier maxPacketSize;

	private final LongSupplier nanoTime;

	private final Predicate<MemberUri> isMember;

	/** Large PINGs that await an ACK. */
	private final Questions pings = new Questions();

	/** Anti-entropy digests, whose responses are large. */
	private final Questions comparisons = new Questions();

	/**
	 * Large packets that the operating system failed to send. Sending one successfully
	 * clears the entry.
	 */
	private final Questions refused = new Questions();

	private @Nullable Long warnedNanos;

	/**
	 * Creates a detector.
	 * @param isMember tests for membership. Non-members are not tracked, because they may
	 * never respond.
	 */
	LostDatagrams(IntSupplier maxPacketSize, LongSupplier nanoTime, Predicate<MemberUri> isMember) {
		this.maxPacketSize = maxPacketSize;
		this.nanoTime = nanoTime;
		this.isMember = isMember;
	}

	/** Records a sent message. */
	void sent(MemberUri to, Message message, int bytes) {
		this.refused.hear(to, bytes > SAFE_BYTES);
		if (!this.isMember.test(to)) {
			return;
		}
		if (message instanceof Message.SyncDigests) {
			this.comparisons.ask(to);
		}
		else if (bytes > SAFE_BYTES && message.type() == MessageType.PING) {
			this.pings.ask(to);
		}
	}

	/** Records a received message. */
	void received(Message message) {
		MemberUri sender = message.sender();
		if (sender != null) {
			this.pings.hear(sender, message.type() == MessageType.ACK);
			this.comparisons.hear(sender, message instanceof Message.SyncRange);
		}
	}

	/** Discards the state for a peer. */
	void forget(MemberUri peer) {
		this.pings.open.remove(peer);
		this.comparisons.open.remove(peer);
		this.refused.open.remove(peer);
	}

	/** Records that the operating system failed to send a packet. */
	void failed(MemberUri to, int bytes) {
		if (bytes > SAFE_BYTES && this.isMember.test(to)) {
			this.refused.ask(to);
		}
	}

	/** Warns, at a limited rate, that large packets to or from a peer are lost. */
	void warn(MemberUri peer) {
		if (isDue()) {
			logger.atWarn()
				.addKeyValue("membership.uri", peer::toString)
				.log("Large packets to or from {} seem to be lost while small ones arrive. The network's MTU is probably"
						+ " too small. Lower membership.max-packet-size (maxPacketSize, now {} B) on all members, and"
						+ " keep payloads within it (logged at most every 10 min)", peer,
						this.maxPacketSize.getAsInt());
		}
	}

	private boolean isDue() {
		long now = this.nanoTime.getAsLong();
		boolean due = this.warnedNanos == null || now - this.warnedNanos >= PAUSE;
		if (due) {
			this.warnedNanos = now;
		}
		return due;
	}

	/** Tracks the unanswered requests of one kind for each peer. */
	private final class Questions {

		private final Map<MemberUri, Question> open = new Latest<>(MOST_PEERS);

		void ask(MemberUri peer) {
			long now = LostDatagrams.this.nanoTime.getAsLong();
			Question last = this.open.get(peer);
			int lost = (last == null || now - last.askedNanos > MEMORY) ? 0 : last.lost + (last.heard ? 1 : 0);
			this.open.put(peer, new Question(now, lost));
			if (lost > TOLERATED) {
				warn(peer);
			}
		}

		void hear(MemberUri peer, boolean answer) {
			if (this.open.isEmpty()) {
				return;
			}
			Question question = this.open.get(peer);
			if (answer) {
				this.open.remove(peer);
			}
			else if (question != null) {
				question.heard = true;
			}
		}

	}

	/** An unanswered request. */
	private static final class Question {

		private final long askedNanos;

		/**
		 * The number of earlier requests that went unanswered although other packets from
		 * the peer arrived.
		 */
		private final int lost;

		private boolean heard;

		Question(long askedNanos, int lost) {
			this.askedNanos = askedNanos;
			this.lost = lost;
		}

	}

}

package io.membership.messaging;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.membership.MemberUri;
import io.membership.MessageException;
import io.membership.MessageFailure;
import io.membership.messaging.Frame.ReplyStatus;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one connection. It assembles messages and requests, passes them to
 * the {@link TopicInbox inboxes}, and sends back subscriptions, credits and replies. It
 * always reads, and drops what does not fit into an inbox, so that one topic cannot block
 * the others. Confined to the message thread.
 */
final class IncomingConnection implements FrameConnection.Endpoint {

	private final MessageContext context;

	private final TopicRegistry topics;

	private final Listener listener;

	private final FrameConnection connection;

	private final CreditLedger credits = new CreditLedger();

	private final Map<String, PartialContent> partials = new HashMap<>();

	/**
	 * Subscription changes, the welcome and the beginnings of gaps, which are sent before
	 * anything else.
	 */
	private final Queue<Frame> announcements = new ArrayDeque<>();

	private Set<String> announcedTopics = Set.of();

	private @Nullable SenderSequences sequences;

	private @Nullable ReplyQueue replies;

	private boolean isClosedBySender;

	IncomingConnection(MessageContext context, TopicRegistry topics, Listener listener) {
		this.context = context;
		this.topics = topics;
		this.listener = listener;
		this.connection = context.createConnection(false, this);
	}

	FrameConnection connection() {
		return this.connection;
	}

	boolean hasUnsentReplies() {
		return (this.replies != null && !this.replies.isEmpty()) || this.connection.hasUnwrittenBytes();
	}

	void tick() {
		this.credits.markAllDue();
		this.connection.tick();
		if (this.replies != null && !this.replies.tick(now())) {
			this.connection
				.close(new SocketTimeoutException("The peer has read nothing for " + ReplyQueue.BROKEN_SECONDS + " s"));
		}
	}

	@Override
	public void onFrame(Frame frame) throws IOException {
		SenderSequences sender = this.sequences;
		if (sender == null) {
			onFirstFrame(frame);
			return;
		}
		switch (frame) {
			case Frame.Data data -> {
				requireNoPartial(data.topic());
				skipTo(sender, data.topic(), data.settled(), data.sequence());
				append(data.topic(), beginMessage(sender, data.topic(), data.length()), data.chunk());
			}
			case Frame.Continuation next when this.partials.containsKey(next.topic()) ->
				append(next.topic(), Objects.requireNonNull(this.partials.get(next.topic())), next.chunk());
			case Frame.Request request -> {
				requireNoPartial(request.topic());
				append(request.topic(), beginRequest(sender.sender(), request), request.chunk());
			}
			case Frame.Position(String topic, long settled, long next) -> {
				requireNoPartial(topic);
				skipTo(sender, topic, settled, next);
				addCredit(topic, 0);
			}
			case Frame.Loss _ -> sender.reportUnknownGaps();
			case Frame.Close _ when this.partials.isEmpty() -> {
				this.isClosedBySender = true;
				throw new EOFException("The sender has finished");
			}
			case Frame.Continuation _, Frame.Close _, Frame.Hello _, Frame.Welcome _, Frame.Interest _, Frame.Credit _,
					Frame.Reply _, Frame.Rekey _, Frame.KeepAlive _ ->
				throw new ProtocolException("The peer sent an unexpected " + frame.getClass().getSimpleName());
		}
	}

	/** Also tells the sender where a gap begins, so that it can count the loss. */
	private void skipTo(SenderSequences sender, String topic, long settled, long sequence) throws ProtocolException {
		long first = sender.skipTo(topic, settled, sequence);
		if (first < sequence && this.announcements.size() < SenderSequences.MAX_TOPICS) {
			this.announcements.add(new Frame.Credit(topic, 0, first));
		}
	}

	private void onFirstFrame(Frame frame) throws ProtocolException {
		if (!(frame instanceof Frame.Hello hello)) {
			throw new ProtocolException("The peer did not identify itself");
		}
		this.sequences = this.listener.onHello(this, hello);
		this.replies = new ReplyQueue(hello.sender(), this.context.replyBudget(), this.context.counters());
		this.context.counters().connectionsChanged(1);
		announceSubscriptions();
		this.announcements.add(new Frame.Welcome(this.listener.runId()));
	}

	private void requireNoPartial(String topic) throws ProtocolException {
		if (this.partials.containsKey(topic)) {
			throw new ProtocolException("The peer did not finish its previous message");
		}
		if (this.partials.size() + this.credits.topicCount() > 2 * SenderSequences.MAX_TOPICS) {
			throw new ProtocolException("The peer uses too many topics at once");
		}
	}

	private PartialContent beginMessage(SenderSequences sender, String topic, int length) {
		Runnable onDone = () -> addCredit(topic, ByteBudget.costOf(length));
		TopicInbox inbox = this.topics.withListener(topic);
		if (inbox != null && inbox.tryReserve(length)) {
			return PartialContent.kept(length, (content) -> {
				// The node may have stopped accepting between two chunks
				if (this.topics.isAccepting()) {
					inbox.addMessage(sender.sender(), content, onDone);
				}
				else {
					inbox.release(length);
					onDone.run();
				}
				// A message that could not be queued must leave a gap
				sender.advance(topic);
			}, () -> inbox.release(length));
		}
		return PartialContent.skipped(length, () -> {
			sender.advance(topic);
			sender.reportGap(topic, 1);
			// A stopping node is not owed the messages that were on their way
			if (inbox != null || this.topics.isAccepting()) {
				this.context.counters()
					.failed((inbox != null) ? MessageFailure.QUEUE_FULL : MessageFailure.NO_HANDLER, 1);
			}
			onDone.run();
		});
	}

	private PartialContent beginRequest(MemberUri sender, Frame.Request request) {
		String topic = request.topic();
		int length = request.length();
		Runnable onDone = () -> addCredit(topic, ByteBudget.costOf(length));
		ReplyQueue queue = Objects.requireNonNull(this.replies);
		long deadline = now() + TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis());
		long id = request.id();
		BiConsumer<ReplyStatus, byte[]> reply = (status, content) -> {
			queue.add(topic, id, status, content, deadline);
			this.connection.wake();
		};
		TopicInbox inbox = this.topics.withResponder(topic);
		if (inbox != null && inbox.tryReserve(length)) {
			return PartialContent.kept(length,
					(content) -> inbox.addRequest(sender, content, deadline, queue.gateFor(topic), reply, onDone),
					() -> inbox.release(length));
		}
		return PartialContent.skipped(length, () -> {
			ReplyStatus status = (inbox != null) ? ReplyStatus.QUEUE_FULL : ReplyStatus.NO_RESPONDER;
			reply.accept(status, status.refusal());
			onDone.run();
		});
	}

	private void append(String topic, PartialContent partial, ByteBuffer chunk) throws ProtocolException {
		this.partials.put(topic, partial);
		if (partial.append(chunk)) {
			this.partials.remove(topic);
			partial.complete();
		}
	}

	private long now() {
		return this.context.nanoTime().getAsLong();
	}

	/** May be called by any thread. */
	private void addCredit(String topic, int bytes) {
		if (this.credits.add(topic, bytes)) {
			this.connection.wake();
		}
	}

	@Override
	public @Nullable Frame nextFrame(int maxChunkBytes) {
		SenderSequences sender = this.sequences;
		if (sender == null) {
			return null;
		}
		if (this.announcements.isEmpty()) {
			announceSubscriptions();
		}
		Frame frame = this.announcements.poll();
		frame = (frame != null) ? frame : this.credits.nextFrame(sender);
		return (frame != null) ? frame : Objects.requireNonNull(this.replies).nextFrame(maxChunkBytes);
	}

	@SuppressWarnings("ReferenceEquality") // Each change creates a new set
	private void announceSubscriptions() {
		Set<String> previous = this.announcedTopics;
		Set<String> current = this.topics.subscribedTopics();
		if (current != previous) {
			previous.stream()
				.filter((topic) -> !current.contains(topic))
				.forEach((topic) -> this.announcements.add(new Frame.Interest(topic, false)));
			current.stream()
				.filter((topic) -> !previous.contains(topic))
				.forEach((topic) -> this.announcements.add(new Frame.Interest(topic, true)));
			this.announcedTopics = current;
		}
	}

	@Override
	public void onClosed(Throwable cause) {
		this.partials.values().forEach(PartialContent::abort);
		this.partials.clear();
		if (this.replies != null) {
			MessageFailure failure = (cause instanceof MessageException known) ? known.reason()
					: MessageFailure.UNREACHABLE;
			this.replies.close(this.isClosedBySender ? null : failure);
		}
		if (this.sequences == null || cause instanceof ProtocolException) {
			this.context.counters().rejectedConnection(cause);
		}
		if (this.sequences != null) {
			this.context.counters().connectionsChanged(-1);
		}
		this.listener.onClosed(this, (this.sequences != null) ? this.sequences.sender() : null, this.isClosedBySender);
	}

	/** Decides which senders are accepted, and outlives their connections. */
	interface Listener {

		/** Returns the number that identifies this run of the node. */
		long runId();

		/**
		 * Accepts a sender.
		 * @return what is known about its earlier messages
		 * @throws ProtocolException if the sender is rejected
		 */
		SenderSequences onHello(IncomingConnection connection, Frame.Hello hello) throws ProtocolException;

		/**
		 * Called when a connection has ended.
		 * @param sender the sender, or {@code null} if none was accepted
		 * @param isOrderly whether the sender has declared that it has sent everything
		 */
		void onClosed(IncomingConnection connection, @Nullable MemberUri sender, boolean isOrderly);

	}

}

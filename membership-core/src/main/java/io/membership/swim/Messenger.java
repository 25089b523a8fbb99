package io.membership.swim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;

/**
 * Sends PINGs and ACKs, each with as many rumors as the datagram holds: first what this
 * node thinks of the recipient, so that it can refute; then this node itself; then what
 * is pending; then any other members (reference: {@code send_message}).
 */
final class Messenger extends Part {

	/** How many rumors may be too large before the datagram counts as full. */
	private static final int MISFITS = 4;

	private final Dissemination dissemination;

	Messenger(Context context, Dissemination dissemination) {
		super(context);
		this.dissemination = dissemination;
	}

	SendResult ping(MemberUri to, ProbeData data) {
		return send(to, (events) -> new Message.Ping(self(), data, events), true, needsFiller(to));
	}

	/** Sends a PING that begins with what somebody says of the recipient. */
	SendResult confront(Rumor word, ProbeData data) {
		Function<List<Rumor>, Message> message = (events) -> new Message.Ping(self(), data, events);
		Draft draft = draft(word.uri(), message, this.dissemination::copyOf);
		draft.add(this.dissemination.copyOf(word).withoutPayload());
		addMyself(true, draft);
		return deliver(word.uri(), message, draft);
	}

	/** Sends a PING that spends no news on somebody who may well be out of reach. */
	void call(MemberUri to, ProbeData data) {
		Function<List<Rumor>, Message> message = (events) -> new Message.Ping(self(), data, events);
		Draft draft = draft(to, message, this.dissemination::copyOf);
		addOpinionOf(to, true, draft);
		addMyself(true, draft);
		this.table.addresses().send(to, message.apply(draft.events()));
	}

	SendResult ack(MemberUri to, ProbeData data) {
		return send(to, (events) -> new Message.Ack(self(), data, events), true, needsFiller(to));
	}

	SendResult forwardPing(MemberUri to, ProbeData data) {
		return send(to, (events) -> new Message.Ping(self(), data, events), true, false);
	}

	SendResult forwardAck(MemberUri to, ProbeData data) {
		return send(to, (events) -> new Message.Ack(self(), data, events), true, false);
	}

	/**
	 * Sends a PING once more, to find out whether it is refused. It carries no more than
	 * the recipient needs to answer and to refute.
	 */
	void repeatPing(MemberUri to, ProbeData data, Runnable onRefused) {
		repeat(to, (events) -> new Message.Ping(self(), data, events), onRefused);
	}

	/** Sends an ACK once more, in the same way. */
	void repeatAck(MemberUri to, ProbeData data) {
		repeat(to, (events) -> new Message.Ack(self(), data, events), () -> {
		});
	}

	private void repeat(MemberUri to, Function<List<Rumor>, Message> message, Runnable onRefused) {
		Draft draft = draft(to, message, this.dissemination::copyOf);
		addOpinionOf(to, true, draft);
		addMyself(true, draft);
		this.table.addresses().probeRefusal(to, message.apply(draft.events()), onRefused);
	}

	SendResult nack(MemberUri to, ProbeData data, boolean refused) {
		return send(to, (events) -> new Message.Nack(self(), data, refused, events), true, false);
	}

	private MemberUri self() {
		return this.table.selfUri();
	}

	/**
	 * Sends pending rumors, first the one that the recipient can refute, and nothing
	 * else. Those that do not even fit such a datagram never will.
	 */
	void gossip(MemberUri to, Function<List<Rumor>, Message> message) {
		Draft draft = draft(to, message, Dissemination::lastCopyOf);
		PendingRumor opinion = this.dissemination.about(to);
		if (opinion != null && this.health.mayTell(opinion.rumor())) {
			draft.addOpinion(opinion);
		}
		List<PendingRumor> misfits = addPending(draft);
		if (!draft.events().isEmpty()) {
			misfits.forEach(this.dissemination::postpone);
			deliver(to, message, draft);
			return;
		}
		for (PendingRumor misfit : misfits) {
			this.dissemination.forget(misfit);
			this.environment.observer().dropped(DropReason.TOO_LARGE);
		}
	}

	/**
	 * Who can compare views learns what it does not know when they differ. Who is greeted
	 * only because it is gone learns that, and all else when it is back.
	 */
	private boolean needsFiller(MemberUri recipient) {
		return !this.abilities.can(recipient, Ability.VIEW_DIGEST)
				&& !(this.abilities.has(Ability.VIEW_DIGEST) && this.table.tombstones().of(recipient) != null);
	}

	/**
	 * Sends a message of any other type.
	 * @param introduced whether the recipient shall hear of itself and of this node, even
	 * if there is nothing new
	 */
	SendResult send(MemberUri to, Function<List<Rumor>, Message> message, boolean introduced) {
		return send(to, message, introduced, false);
	}

	private SendResult send(MemberUri to, Function<List<Rumor>, Message> message, boolean introduced, boolean fill) {
		Draft draft = draft(to, message, this.dissemination::copyOf);
		addOpinionOf(to, introduced, draft);
		addMyself(introduced, draft);
		if (!isWasted(to)) {
			addPending(draft).forEach(this.dissemination::postpone);
		}
		if (fill) {
			addFiller(draft);
		}
		return deliver(to, message, draft);
	}

	private Draft draft(MemberUri to, Function<List<Rumor>, Message> message, UnaryOperator<Rumor> copying) {
		int largest = options().maxPacketSize();
		return new Draft(this.environment.format(), message.apply(List.of()), largest,
				this.environment.inOnePiece(to, largest), copying);
	}

	private SendResult deliver(MemberUri to, Function<List<Rumor>, Message> message, Draft draft) {
		SendResult result = this.table.addresses().send(to, message.apply(draft.events()));
		if (result == SendResult.SENT && !isWasted(to)) {
			this.dissemination.sent(draft.copied);
		}
		return result;
	}

	/** What this node tells itself counts for the reference only. */
	private boolean isWasted(MemberUri to) {
		return this.table.isSelf(to) && this.dissemination.isEven();
	}

	/**
	 * What this node keeps to itself, such as a doubt, is newer than what it passes on.
	 */
	private void addOpinionOf(MemberUri recipient, boolean always, Draft draft) {
		Rumor known = this.table.opinionOf(recipient);
		if (known == null || !(this.health.mayTell(known) || this.table.isSelf(recipient))) {
			return;
		}
		PendingRumor pending = this.dissemination.about(recipient);
		boolean isOutdated = pending != null && known.isNewsTo(pending.rumor());
		if (this.table.isReference() && !isOutdated && leavesRoom(pending, draft) && draft.addCopyOf(pending)) {
			return;
		}
		if ((isOutdated || !draft.addOpinion(pending)) && (always || !known.isAlive())) {
			draft.add(known.withoutPayload());
		}
	}

	/** Whether this node itself still fits after a rumor with its payload. */
	private boolean leavesRoom(@Nullable PendingRumor pending, Draft draft) {
		return pending != null
				&& (this.table.isSelf(pending.rumor().uri()) || draft.hasRoomFor(pending.rumor(), this.table.self()));
	}

	private void addMyself(boolean always, Draft draft) {
		Rumor self = this.table.self();
		PendingRumor pending = this.dissemination.about(self.uri());
		if (draft.holds(self.uri()) || draft.addCopyOf(pending) || (!always && self.isAlive())) {
			return;
		}
		if (!draft.add(self)) {
			draft.add(self.withoutPayload());
		}
	}

	/** Returns those that were too large, if it was worth trying. */
	private List<PendingRumor> addPending(Draft draft) {
		draft.stayInOnePiece();
		List<PendingRumor> misfits = new ArrayList<>();
		for (PendingRumor pending : this.dissemination.pending()) {
			if (!draft.holds(pending.rumor().uri()) && this.health.mayTell(pending.rumor())
					&& !draft.addCopyOf(pending)) {
				misfits.add(pending);
				if (misfits.size() == mostMisfits()) {
					break;
				}
			}
		}
		return misfits;
	}

	private int mostMisfits() {
		return this.table.isReference() ? 1 : MISFITS;
	}

	private void addFiller(Draft draft) {
		draft.stayInOnePiece();
		int misfits = 0;
		Sample<Rumor> members = this.table.sample();
		while (members.hasNext() && misfits < mostMisfits()) {
			Rumor known = members.next();
			if (!draft.holds(known.uri()) && this.table.isTold(known.uri()) && this.health.mayTell(known)
					&& !draft.append(this.table.toTell(known))) {
				misfits++;
			}
		}
	}

	/** A datagram that is being filled. No member is in it twice. */
	private static final class Draft {

		private final WireFormat format;

		private final int capacity;

		private final int inOnePiece;

		private boolean staysInOnePiece;

		private final UnaryOperator<Rumor> copying;

		private final List<Rumor> events = new ArrayList<>();

		private final List<PendingRumor> copied = new ArrayList<>();

		private final Set<MemberUri> uris = new HashSet<>();

		private int size;

		/** What of this tells the number of rumors. */
		private int headerSize;

		Draft(WireFormat format, Message empty, int largest, int inOnePiece, UnaryOperator<Rumor> copying) {
			this.format = format;
			this.capacity = format.capacity(largest);
			this.inOnePiece = format.capacity(inOnePiece);
			this.size = format.sizeOf(empty);
			this.headerSize = format.sizeOfArrayHeader(0);
			this.copying = copying;
		}

		/**
		 * Takes no more, from now on, than travels in one piece. Only what is there
		 * already, and a rumor that is the only one, may take more.
		 */
		void stayInOnePiece() {
			this.staysInOnePiece = true;
		}

		boolean hasRoomFor(Rumor one, Rumor other) {
			return this.size + this.format.sizeOfEvent(one) + this.format.sizeOfEvent(other) <= this.capacity;
		}

		boolean holds(MemberUri uri) {
			return this.uris.contains(uri);
		}

		/** Adds a copy of a pending rumor, if there is one and it fits. */
		boolean addCopyOf(@Nullable PendingRumor pending) {
			return pending != null && add(pending, this.copying.apply(pending.rumor()));
		}

		/**
		 * The same for one about the recipient, which knows its own payload: where that
		 * is large, it would leave no room for anything else.
		 */
		boolean addOpinion(@Nullable PendingRumor pending) {
			return pending != null && add(pending, this.copying.apply(pending.rumor()).withoutPayload());
		}

		private boolean add(PendingRumor pending, Rumor copy) {
			boolean added = add(copy);
			if (added) {
				this.copied.add(pending);
			}
			return added;
		}

		/** Adds a rumor about somebody else if it fits. */
		boolean add(Rumor rumor) {
			boolean added = append(rumor);
			if (added) {
				this.uris.add(rumor.uri());
			}
			return added;
		}

		/** Adds a rumor if it fits, about whom no other one will be offered. */
		boolean append(Rumor rumor) {
			int header = this.format.sizeOfArrayHeader(this.events.size() + 1);
			int grown = this.size - this.headerSize + header + this.format.sizeOfEvent(rumor);
			if (grown > ((this.staysInOnePiece && !this.events.isEmpty()) ? this.inOnePiece : this.capacity)) {
				return false;
			}
			this.size = grown;
			this.headerSize = header;
			this.events.add(rumor);
			return true;
		}

		List<Rumor> events() {
			return this.events;
		}

	}

}

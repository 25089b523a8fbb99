package io.membership.swim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.message.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of what differs between two views: one side sums up the parts of its view,
 * the other tells all that it knows in those that differ, and the first tells what it
 * knows better.
 */
final class RangeExchange extends Part {

	private final Rumors rumors;

	private final Reconciliation reconciliation;

	private final PacedMail mail;

	private final SecondOpinion opinion;

	RangeExchange(Context context, Rumors rumors, Reconciliation reconciliation) {
		super(context);
		this.rumors = rumors;
		this.reconciliation = reconciliation;
		this.mail = new PacedMail(this.environment, this.clock, this.table.addresses()::send);
		this.opinion = new SecondOpinion(context, reconciliation);
	}

	void stop() {
		this.mail.stop();
		this.reconciliation.stop();
		this.opinion.stop();
	}

	/** Returns who asks others what they see differently. */
	SecondOpinion opinion() {
		return this.opinion;
	}

	/** Only members are told. */
	void answer(Message.SyncDigests question) {
		MemberUri sender = question.sender();
		if (sender == null || this.table.get(sender) == null) {
			this.environment.observer().dropped(DropReason.INCOMPLETE);
		}
		else if (!this.table.isSelf(sender)) {
			this.table.addresses().whenValid(sender, question, () -> answer(sender, question));
		}
	}

	/**
	 * Tells what this node knows where the views differ, in one answer at a time, because
	 * it is so much larger than the question.
	 */
	private void answer(MemberUri sender, Message.SyncDigests question) {
		if (!this.mail.isBusyWith(sender)) {
			HashedView view = HashedView.of(this.table);
			List<Message.SyncRange> answers = new ArrayList<>();
			for (HashedView.Range range : view.differences(question.digests())) {
				answers.addAll(pack(sender, range, true, view.within(range)));
			}
			this.mail.send(sender, answers);
		}
	}

	/** Takes in what somebody knows of a range, and answers with what is known better. */
	void receive(Message.SyncRange range) {
		MemberUri sender = range.sender();
		long before = this.table.digest();
		this.opinion.receive(range);
		adopt(range);
		if (sender == null || !this.reconciliation.isWith(sender)) {
			return;
		}
		List<HashedView.Entry> better = range.complete() ? better(range) : List.of();
		this.reconciliation.progressed(this.table.digest() != before || !better.isEmpty());
		if (!better.isEmpty()) {
			this.mail.send(sender, pack(sender, new HashedView.Range(range.from(), range.to()), false, better));
		}
	}

	private void adopt(Message.SyncRange range) {
		for (Rumor entry : range.entries()) {
			Rumor whole = (entry.payload() != null) ? entry
					: entry.withPayload(this.environment.format().emptyPayload());
			this.rumors.hearKnown(this.table.isSelf(entry.uri()) ? whole : entry,
					Evidence.reported(Cause.SYNC, range.sender()));
		}
	}

	/** Returns what this node knows better than the entries that are all in a range. */
	private List<HashedView.Entry> better(Message.SyncRange range) {
		Map<MemberUri, Rumor> theirs = new HashMap<>();
		range.entries().forEach((entry) -> theirs.put(entry.uri(), entry));
		List<HashedView.Entry> better = new ArrayList<>();
		List<HashedView.Entry> within = this.reconciliation.within(new HashedView.Range(range.from(), range.to()));
		if (!this.table.addresses().mayLookAt(within.size())) {
			return better;
		}
		for (HashedView.Entry entry : within) {
			Rumor mine = this.table.get(entry.known().uri());
			if (mine != null && isBetter(this.table.toTell(mine), theirs.get(mine.uri()))) {
				better.add(new HashedView.Entry(entry.hash(), this.table.toTell(mine)));
			}
		}
		return better;
	}

	/** A payload is better than none, too. */
	private static boolean isBetter(Rumor mine, @Nullable Rumor theirs) {
		return mine.isNewsTo(theirs) || (theirs != null && mine.incarnation() == theirs.incarnation()
				&& mine.payload() != null && theirs.payload() == null);
	}

	private List<Message.SyncRange> pack(MemberUri to, HashedView.Range range, boolean complete,
			List<HashedView.Entry> entries) {
		int largest = options().maxPacketSize();
		return Packing.pack(this.environment.format(), this.table.selfUri(), range, complete, entries, largest,
				this.environment.inOnePiece(to, largest));
	}

	/**
	 * Divides what there is to say of a range of members into datagrams. Each is complete
	 * for a range of its own, and so is useful whatever becomes of the others.
	 */
	static final class Packing {

		private final WireFormat format;

		private final MemberUri sender;

		private final boolean complete;

		private final int capacity;

		private final int inOnePiece;

		private final int sizeOfEmpty;

		private final long last;

		private final List<Message.SyncRange> datagrams = new ArrayList<>();

		private List<Rumor> entries = new ArrayList<>();

		private long from;

		private int size;

		private Packing(WireFormat format, MemberUri sender, HashedView.Range range, boolean complete,
				int maxPacketSize, int inOnePiece) {
			this.format = format;
			this.sender = sender;
			this.complete = complete;
			this.capacity = format.capacity(maxPacketSize);
			this.inOnePiece = format.capacity(inOnePiece);
			this.from = range.from();
			this.last = range.to();
			this.sizeOfEmpty = format.sizeOf(message(this.last));
			this.size = this.sizeOfEmpty;
		}

		/**
		 * Returns the datagrams.
		 * @param range the range
		 * @param complete whether the entries are all that the sender knows there
		 * @param entries what to say, in the order of the hashes
		 * @param inOnePiece how large a datagram may be that has more than one of them
		 */
		static List<Message.SyncRange> pack(WireFormat format, MemberUri sender, HashedView.Range range,
				boolean complete, List<HashedView.Entry> entries, int maxPacketSize, int inOnePiece) {
			Packing packing = new Packing(format, sender, range, complete, maxPacketSize, inOnePiece);
			entries.forEach(packing::add);
			packing.datagrams.add(packing.message(packing.last));
			return packing.datagrams;
		}

		private void add(HashedView.Entry entry) {
			if (tryToAdd(entry.known())) {
				return;
			}
			if (!this.entries.isEmpty()) {
				end(entry.hash());
			}
			if (!tryToAdd(entry.known())) {
				// Its payload came in larger datagrams than this node may send
				tryToAdd(entry.known().withoutPayload());
			}
		}

		private boolean tryToAdd(Rumor known) {
			int count = this.entries.size();
			int grown = this.size + this.format.sizeOfEvent(known) + this.format.sizeOfArrayHeader(count + 1)
					- this.format.sizeOfArrayHeader(count);
			if (grown > (this.entries.isEmpty() ? this.capacity : this.inOnePiece)) {
				return false;
			}
			this.size = grown;
			return this.entries.add(known);
		}

		/** Ends a datagram just before the hash of the next entry. */
		private void end(long next) {
			this.datagrams.add(message(next - 1));
			this.entries = new ArrayList<>();
			this.from = next;
			this.size = this.sizeOfEmpty;
		}

		private Message.SyncRange message(long to) {
			return new Message.SyncRange(this.sender, this.from, to, this.complete, List.copyOf(this.entries),
					List.of());
		}

	}

}

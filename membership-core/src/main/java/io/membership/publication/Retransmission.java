package io.membership.publication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.membership.MemberUri;
import io.membership.message.Publication;
import io.membership.support.Latest;
import io.membership.swim.Underlay;

/**
 * Retransmits events that other members request. Small events are sent first and in small
 * packets, so an event that exceeds the path MTU does not delay other events. Responses
 * back off for each member and event, because older releases repeat their requests
 * without a backoff.
 */
final class Retransmission {

	private static final int MOST_TRANSFERS = 4096;

	private final Underlay cluster;

	private final Archive archive;

	private final Packets packets;

	private final PathCheck pathCheck;

	private final Map<Transfer, Attempts> transfers = new Latest<>(MOST_TRANSFERS);

	Retransmission(Underlay cluster, Archive archive, Packets packets, PathCheck pathCheck) {
		this.cluster = cluster;
		this.archive = archive;
		this.packets = packets;
		this.pathCheck = pathCheck;
	}

	/**
	 * Sends the requested events, up to about {@code maxPacketSize} bytes in total.
	 * @return whether any event was retransmitted to this member for the first time
	 */
	boolean answer(MemberUri member, List<Long> ids) {
		long now = this.cluster.environment().nanoTime();
		List<Publication> sent = send(member, due(member, ids, now));
		boolean isFirst = false;
		for (Publication event : sent) {
			Attempts attempts = this.transfers.computeIfAbsent(new Transfer(member, event.id()),
					(key) -> new Attempts());
			isFirst |= attempts.count() == 0;
			attempts.add(now, this.cluster.freshness().patience());
			if (this.packets.isLarge(event)) {
				this.pathCheck.resent(member, attempts);
			}
		}
		if (!sent.isEmpty()) {
			this.cluster.environment().observer().eventsRepaired(sent.size());
		}
		return isFirst;
	}

	/** Returns the requested events that may be sent now, smallest first. */
	private List<Candidate> due(MemberUri member, List<Long> ids, long now) {
		List<Candidate> due = new ArrayList<>();
		for (long id : ids.stream().distinct().toList()) {
			Publication event = this.archive.get(id);
			Attempts attempts = this.transfers.get(new Transfer(member, id));
			if (event != null && (attempts == null || attempts.isAnswerDue(now))) {
				due.add(new Candidate(event, this.packets.sizeOf(event)));
			}
		}
		due.sort(Comparator.comparingInt(Candidate::bytes));
		return due;
	}

	private List<Publication> send(MemberUri member, List<Candidate> candidates) {
		List<Publication> sent = new ArrayList<>();
		Packets.Batch batch = this.packets.batch(List.of(member), true);
		int allowance = this.cluster.settings().maxPacketSize();
		for (Candidate candidate : candidates) {
			allowance -= candidate.bytes();
			if (allowance < 0) {
				break;
			}
			if (!batch.add(candidate.event())) {
				batch.send();
				batch = this.packets.batch(List.of(member), true);
				if (!batch.add(candidate.event())) {
					break;
				}
			}
			sent.add(candidate.event());
		}
		batch.send();
		return sent;
	}

	/** Removes the backoff state of events that are no longer stored. */
	void expire() {
		this.transfers.keySet().removeIf((transfer) -> !this.archive.contains(transfer.id()));
	}

	private record Transfer(MemberUri member, long id) {
	}

	private record Candidate(Publication event, int bytes) {
	}

}

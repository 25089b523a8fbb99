package io.membership.publication;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.PublishedEvent;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Publication;
import io.membership.message.Room;
import io.membership.message.Supplement;
import io.membership.message.WireFormat;
import io.membership.swim.Clock;
import io.membership.swim.Environment;
import io.membership.swim.Freshness.Verdict;
import io.membership.swim.SwimProtocol;
import io.membership.swim.Underlay;

/**
 * Broadcasts application events to all members by gossip, and delivers received events to
 * this node's listeners. The origin sends an event to many members, or to all members in
 * a small cluster. Each member that receives a new event immediately forwards it to a few
 * more. Members that miss an event recover it through the offers of {@link Repair}.
 * <p>
 * Events never share a packet with membership rumors, and pending rumors are sent first,
 * so events cannot delay failure detection.
 */
public final class Publications implements Underlay.Overlay {

	private static final int TOLD_BY_ORIGIN = 32;

	private static final int TOLD_BY_HEARER = 4;

	/**
	 * The fanout while this node is leaving. It is large because members cannot request a
	 * retransmission afterwards.
	 */
	private static final int TOLD_AT_LAST = 256;

	/**
	 * The minimum interval between sends. Events within the interval are batched, so a
	 * burst does not overflow the recipients' receive buffers.
	 */
	private static final Duration PAUSE = Duration.ofMillis(10);

	private static final Duration FOR_RUMORS = Duration.ofMillis(1);

	/**
	 * The name of cache eviction events. They have low priority, because their publisher
	 * retries after a rejection.
	 */
	private static final String EVICTIONS = "membership.cache";

	private final Underlay mesh;

	private final Environment environment;

	private final Budget budget = new Budget(this::uptime);

	private final Novelty novelty = new Novelty(this::uptime);

	private final Series series;

	private final Archive archive;

	private final Packets packets;

	private final Repair repair;

	private final Requests requests;

	private final Retransmission retransmission;

	/** The ids of the local events that have not been sent yet. */
	private final Set<Long> own = new LinkedHashSet<>(0);

	/** The ids of the received events that have not been forwarded yet. */
	private final Queue<Long> others = new ArrayDeque<>(0);

	private final Clock.Timer next;

	private long begunNanos;

	/** The uptime at which the next packets may be sent. */
	private long due;

	public Publications(Underlay mesh) {
		this.mesh = mesh;
		this.environment = mesh.environment();
		this.series = new Series(this.environment, mesh.bootId());
		this.archive = new Archive(mesh.clock()::nanoTime, this.own::contains);
		this.packets = new Packets(mesh);
		PathCheck pathCheck = new PathCheck(mesh);
		this.requests = new Requests(mesh, this.novelty, this.packets, pathCheck);
		this.retransmission = new Retransmission(mesh, this.archive, this.packets, pathCheck);
		this.repair = new Repair(mesh, this.archive, this.novelty, this.packets, this.retransmission);
		this.next = mesh.clock().timer();
	}

	/**
	 * Returns the broadcaster of a protocol that was created with this class as its
	 * overlay.
	 */
	public static Publications of(SwimProtocol protocol) {
		return (Publications) protocol.overlay();
	}

	@Override
	public void begin() {
		this.begunNanos = this.environment.nanoTime();
	}

	private long uptime() {
		return this.environment.nanoTime() - this.begunNanos;
	}

	// Publishing

	/**
	 * Publishes an event to all other members.
	 * @param content the encoded name and value of the event
	 * @throws InvalidPayloadException if the event does not fit in one packet
	 * @throws EventRejectedException if this node is not running, gossip is disabled, or
	 * the rate limit is exceeded
	 */
	public void publish(Payload content) {
		if (!this.mesh.enter()) {
			throw new EventRejectedException("This node is not running");
		}
		try {
			checkFits(content, this.mesh.self().uri(), this.environment.format(), this.mesh.settings());
			admit(content);
		}
		catch (InvalidPayloadException | EventRejectedException ex) {
			this.environment.observer().eventRefused();
			throw ex;
		}
		keep(this.series.next(this.mesh.self(), content), 0, this.own);
		this.environment.observer().eventPublished();
		tellSoon();
	}

	/**
	 * Checks that an event fits in one packet, regardless of its age and of which member
	 * forwards it.
	 * @throws InvalidPayloadException if the event is too large
	 */
	public static void checkFits(Payload content, MemberUri self, WireFormat format, MembershipOptions options) {
		Publication widest = new Publication(self, Supplement.MAX_BOOT_ID, Integer.MAX_VALUE, Archive.KEPT.toMillis(),
				content);
		Room.check("event " + content.toMap().keySet(),
				new Message.Published(Room.longBeside(self), List.of(widest), List.of()), format, options);
	}

	private void admit(Payload content) {
		if (!this.mesh.settings().uses(MembershipExtension.GOSSIP)) {
			throw new EventRejectedException(
					"Events require the gossip extension, which is disabled on this node. Enable membership.extensions.gossip");
		}
		if (!this.budget.admitsOwn(this.mesh.alive(), content.toMap().containsKey(EVICTIONS))) {
			throw new EventRejectedException("Too many events: the whole cluster may publish " + Budget.PER_SECOND
					+ " events per second, in bursts of up to " + Budget.AT_ONCE);
		}
	}

	private void keep(Publication publication, long age, Collection<Long> untold) {
		untold.add(publication.id());
		this.novelty.know(publication);
		this.archive.add(publication, age, this.environment.format(), this.mesh.settings().maxPacketSize());
		this.repair.wake();
	}

	// Sending

	private void tellSoon() {
		if (this.next.isWaiting() || (this.own.isEmpty() && this.others.isEmpty())) {
			return;
		}
		long wait = this.due - uptime();
		if (wait > 0 || this.mesh.areRumorsDue()) {
			this.next.in((wait > 0) ? Duration.ofNanos(wait) : FOR_RUMORS, this::tellSoon);
			return;
		}
		this.due = uptime() + PAUSE.toNanos();
		try {
			tell(TOLD_BY_ORIGIN, this.own, false);
			tell(TOLD_BY_HEARER, this.others, false);
		}
		finally {
			if (!this.own.isEmpty() || !this.others.isEmpty()) {
				this.next.in(PAUSE, this::tellSoon);
			}
		}
	}

	/**
	 * Sends unsent and very recent local events to many members before this node leaves.
	 * A recipient may be holding back such an event until this node answers a replay
	 * challenge, which will no longer happen.
	 */
	@Override
	public void leave() {
		Set<Long> last = new LinkedHashSet<>(
				this.archive.of(this.mesh.self().uri(), this.mesh.freshness().patience().multipliedBy(4)));
		last.addAll(this.own);
		while (!last.isEmpty()) {
			tell(TOLD_AT_LAST, last, true);
		}
	}

	/**
	 * Sends one packet to random members. A local event that has become too old or too
	 * large before it was sent is counted as refused.
	 * @param ids the events to send. This method removes the events that it sends or
	 * discards.
	 * @param isLast whether no retransmission can follow, in which case the packet must
	 * stay small
	 */
	private void tell(int members, Collection<Long> ids, boolean isLast) {
		if (ids.isEmpty()) {
			return;
		}
		Packets.Batch batch = this.packets.batch(this.mesh.drawRecipients(members, new ArrayList<>()), isLast);
		for (Iterator<Long> waiting = ids.iterator(); waiting.hasNext();) {
			long id = waiting.next();
			Publication publication = this.archive.get(id);
			boolean added = publication != null && batch.add(publication);
			if (publication != null && !added && !batch.isEmpty()) {
				break;
			}
			if (!added && this.own.contains(id)) {
				this.environment.observer().eventRefused();
			}
			waiting.remove();
		}
		batch.send();
	}

	// Receiving

	/**
	 * Handles an event message. Events and requests from non-members are ignored, because
	 * the sender may belong to another cluster.
	 */
	@Override
	public boolean receive(MemberUri sender, Message message) {
		if (message instanceof Message.Published news) {
			if (this.mesh.isMember(sender)) {
				hear(sender, news.published());
			}
		}
		else if (message instanceof Message.RecentlyPublished offer) {
			compare(sender, offer.recent());
		}
		else if (message instanceof Message.MissedPublished request) {
			if (this.mesh.isMember(sender)) {
				answer(sender, request.missed());
			}
		}
		else {
			return false;
		}
		return true;
	}

	private void hear(MemberUri sender, List<Publication> publications) {
		int heard = 0;
		for (Publication publication : publications) {
			long age = age(publication.ageMillis());
			if (!isNews(publication, age, sender)) {
				continue;
			}
			MemberUri origin = this.mesh.isMember(publication.origin()) ? publication.origin() : null;
			if (heard < Budget.AT_ONCE && this.budget.admits(origin, age)) {
				heard++;
				deliver(publication, Duration.ofNanos(age));
			}
			else {
				this.environment.observer().eventRefused();
			}
		}
		tellSoon();
	}

	/** Stores a new event for forwarding, and passes it to the listeners. */
	private void deliver(Publication publication, Duration age) {
		if (this.others.size() >= Archive.MOST) {
			this.others.remove();
		}
		keep(publication, age.toNanos(), this.others);
		this.environment.observer().eventHeard(age);
		publication.content()
			.toMap()
			.forEach((name, value) -> this.environment
				.deliver(new PublishedEvent(name, value, publication.origin(), age)));
	}

	/**
	 * Returns the current age of a received event, including the time that its packet
	 * waited to be read. The reported age is capped just above the maximum age.
	 */
	private long age(long toldMillis) {
		return TimeUnit.MILLISECONDS.toNanos(Math.min(toldMillis, Archive.KEPT.toMillis() + 1))
				+ this.mesh.clock().waited();
	}

	/**
	 * Returns whether an event is new and should be delivered. If that is uncertain, this
	 * method queues a request to a member that can confirm it.
	 */
	private boolean isNews(Publication publication, long age, MemberUri sender) {
		long id = publication.id();
		MemberUri origin = publication.origin();
		boolean isLastWord = this.requests.received(sender, id) && sender.equals(origin);
		if (!this.novelty.offered(id, age)) {
			if (isLastWord && publication.ageMillis() > TimeUnit.NANOSECONDS.toMillis(uptime())) {
				this.novelty.know(publication);
			}
			return false;
		}
		boolean isOwn = origin.equals(this.mesh.self().uri());
		if (isOwn) {
			this.series.heard(publication);
		}
		if (isOwn || !this.mesh.isAllowed(origin) || this.novelty.isPast(publication)) {
			this.novelty.know(publication);
			return false;
		}
		Verdict verdict = this.mesh.freshness().judge(sender, age, uptime() - age);
		if (verdict == Verdict.UNPROVEN) {
			this.requests.want(sender, id);
		}
		return verdict == Verdict.FRESH && isOfThisLife(publication, age, sender, isLastWord);
	}

	/**
	 * Returns whether an event was published after this node started. Only the origin
	 * knows the exact age, and no age includes the network delay. This method therefore
	 * adds that delay, unless the origin sent the event unrequested, which proves that it
	 * already knew this node.
	 * @param isLastWord whether the origin sent the event in response to a request
	 */
	private boolean isOfThisLife(Publication publication, long age, MemberUri sender, boolean isLastWord) {
		MemberUri origin = publication.origin();
		boolean younger = age + this.mesh.freshness().way() <= uptime();
		if (isLastWord && !younger) {
			this.novelty.know(publication);
			return false;
		}
		boolean isSure = sender.equals(origin) || (younger && this.novelty.isSurelyYounger(publication.id(), age,
				this.mesh.clock().unnoticed(), this.mesh.isMember(origin)));
		if (!isSure && this.mesh.takesPart(origin)) {
			this.requests.want(origin, publication.id());
		}
		return isSure;
	}

	/**
	 * Requests the offered events that this node is missing. An age that predates this
	 * node's startup is recorded even if the sender is unknown, because a new node knows
	 * few members.
	 */
	private void compare(MemberUri sender, List<Long> idsAndAges) {
		for (int i = 0; i + 1 < idsAndAges.size(); i += 2) {
			long id = idsAndAges.get(i);
			long age = age(idsAndAges.get(i + 1));
			if (idsAndAges.get(i + 1) >= 0 && this.novelty.offered(id, age) && this.mesh.isMember(sender)
					&& this.mesh.freshness().judge(sender, age, uptime() - age) != Verdict.STALE) {
				this.requests.want(sender, id);
			}
		}
		this.requests.ask(sender);
	}

	/**
	 * Retransmits the requested events. The sender can be forged, but only a recipient of
	 * an event or an offer knows a valid id.
	 */
	private void answer(MemberUri sender, List<Long> missed) {
		if (this.retransmission.answer(sender, missed)) {
			this.repair.wake();
		}
	}

	@Override
	public void askForMissed(MemberUri member) {
		this.requests.ask(member);
	}

}

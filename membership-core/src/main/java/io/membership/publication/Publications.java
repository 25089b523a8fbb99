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
 * What members publish for all others. The origin tells many members, all of them in a
 * small mesh, and each that hears a publication tells a few more at once. Some are left
 * out by chance or by loss; {@code Repair} sees to them.
 * <p>
 * Rumors go first, and none has less room because of a publication: they share no
 * datagram.
 */
public final class Publications implements Underlay.Overlay {

	private static final int TOLD_BY_ORIGIN = 32;

	private static final int TOLD_BY_HEARER = 4;

	/** How many an origin tells if it leaves, so that nobody can ask it. */
	private static final int TOLD_AT_LAST = 256;

	/**
	 * What comes sooner after the last datagrams waits, and travels together. So many
	 * publications at once fill nobody's receive buffer.
	 */
	private static final Duration PAUSE = Duration.ofMillis(10);

	private static final Duration FOR_RUMORS = Duration.ofMillis(1);

	/** What is outdated in caches: who is refused to say it says it again. */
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

	/** The ids of what this node still has to tell, its own and others'. */
	private final Set<Long> own = new LinkedHashSet<>(0);

	private final Queue<Long> others = new ArrayDeque<>(0);

	private final Clock.Timer next;

	private long begunNanos;

	/** From which uptime on the next datagrams may go. */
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

	/** Returns those of a protocol that was created with {@code Publications::new}. */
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
	 * Says something to all other members.
	 * @param content what, as the encoding makes it of a name and a value
	 * @throws InvalidPayloadException if it does not fit one datagram
	 * @throws EventRejectedException if this node does not run, or more is being
	 * published than the mesh carries
	 */
	public void publish(Payload content) {
		if (!this.mesh.enter()) {
			throw new EventRejectedException("This node does not run");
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
	 * Checks that a datagram can hold a publication, whoever passes it on and when.
	 * @throws InvalidPayloadException if it is too large
	 */
	public static void checkFits(Payload content, MemberUri self, WireFormat format, MembershipOptions options) {
		Publication widest = new Publication(self, Supplement.MAX_BOOT_ID, Integer.MAX_VALUE, Archive.KEPT.toMillis(),
				content);
		Room.check("event " + content.toMap().keySet(),
				new Message.Published(Room.longBeside(self), List.of(widest), List.of()), format, options);
	}

	private void admit(Payload content) {
		if (!this.mesh.settings().uses(MembershipExtension.GOSSIP)) {
			throw new EventRejectedException("Events need the extension gossip, which this node does not use");
		}
		if (!this.budget.admitsOwn(this.mesh.alive(), content.toMap().containsKey(EVICTIONS))) {
			throw new EventRejectedException("Too many events: all members together may publish " + Budget.PER_SECOND
					+ " in a second, and " + Budget.AT_ONCE + " at once after a pause");
		}
	}

	private void keep(Publication publication, long age, Collection<Long> untold) {
		untold.add(publication.id());
		this.novelty.know(publication);
		this.archive.add(publication, age, this.environment.format(), this.mesh.settings().maxPacketSize());
		this.repair.wake();
	}

	// Telling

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

	/** Who wants a proof for the last words will get none, so they go again to more. */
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
	 * Sends one packet to random members. An event of this node that has become too old
	 * or too large before it was sent counts as refused.
	 * @param ids the events to send; those that were sent, or cannot be, are removed
	 * @param isLast whether no repair will follow, so that the packet must stay small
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

	// Hearing

	/** Who is no member here may be of another mesh. */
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

	/** Keeps news to pass it on, and has {@code NodeRun} queue it for the listeners. */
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

	/** Returns the age of what is read now; all that is too old is equally old. */
	private long age(long toldMillis) {
		return TimeUnit.MILLISECONDS.toNanos(Math.min(toldMillis, Archive.KEPT.toMillis() + 1))
				+ this.mesh.clock().waited();
	}

	/** Where that is not certain, somebody is asked who can make it so. */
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
	 * Only the origin knows an age exactly, and not how long the way took. That counts
	 * unless it sent the publication unasked, to whom it knew by then.
	 * @param isLastWord whether the origin was asked, and this is its answer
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

	/** That one is older than this node counts from anybody: a newcomer knows few. */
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

	/** Anybody can ask in the name of a member, but only who heard of one has its id. */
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

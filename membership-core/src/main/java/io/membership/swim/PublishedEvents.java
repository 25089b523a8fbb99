package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import javax.naming.Context;

import io.membership.EventRejectedException;
import io.membership.InvalidPayloadException;
import io.membership.MemberUri;
import io.membership.PublishedEvent;
import io.membership.message.Hash64;
import io.membership.message.Message;
import io.membership.message.Payload;
import io.membership.message.Publication;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import org.jspecify.annotations.Nullable;

/**
 * What members publish for all others. The origin tells many members, all of them in a
 * small mesh, and each that hears an event tells a few more at once. Some are left out by
 * chance or by loss; {@link EventRepair} sees to them.
 * <p>
 * Rumors about members go first: a node that is late with them tells no events before.
 */
final class PublishedEvents extends Part {

	/** How many members an origin tells: all in a mesh that is not large. */
	static final int TOLD_BY_ORIGIN = 32;

	/** How many it tells if it leaves, so that nobody can ask it. */
	private static final int TOLD_AT_LAST = 256;

	/** How many members each hearer tells. */
	static final int TOLD_BY_HEARER = 4;

	/**
	 * What comes sooner after the last datagrams waits, and travels together. So many
	 * events at once fill nobody's receive buffer.
	 */
	private static final Duration PAUSE = Duration.ofMillis(10);

	private static final Duration FOR_RUMORS = Duration.ofMillis(1);

	/** What is outdated in caches: who is refused to say it says it again. */
	private static final String EVICTIONS = "membership.cache";

	private final EventMemory memory;

	private final EventMail mail;

	private final EventRepair repair;

	private final EventBudget budget;

	private final Dissemination rumors;

	/** The ids of what this node still has to tell, its own events and others'. */
	private final Queue<Long> own = new ArrayDeque<>(0);

	private final Queue<Long> others = new ArrayDeque<>(0);

	private final Clock.Timer next;

	private long dueNanos;

	private final Freshness freshness;

	/** The series of this node's events, and the last number in it. */
	private long series;

	private long number;

	/** What this node said of itself at its last event, and how its clocks stood. */
	private @Nullable Rumor lastSelf;

	private long clocksApartMicros;

	PublishedEvents(Context context, EventMemory memory, EventMail mail, EventRepair repair, Dissemination rumors,
			Freshness freshness) {
		super(context);
		this.memory = memory;
		this.mail = mail;
		this.repair = repair;
		this.budget = new EventBudget(context);
		this.freshness = freshness;
		this.series = this.abilities.bootId();
		this.rumors = rumors;
		this.next = this.clock.timer();
		this.dueNanos = this.environment.nanoTime();
	}

	/**
	 * Tells all others something.
	 * @throws InvalidPayloadException if it does not fit one datagram
	 * @throws EventRejectedException if too much is being published already
	 */
	void publish(Payload content) {
		try {
			this.mail.checkFits(content);
			checkAllowed(content.toMap().containsKey(EVICTIONS));
		}
		catch (InvalidPayloadException | EventRejectedException ex) {
			this.environment.observer().eventRefused();
			throw ex;
		}
		checkSeries();
		this.number++;
		Publication event = new Publication(this.table.selfUri(), this.series, this.number, 0, content);
		this.budget.use();
		this.memory.addOwn(event);
		this.environment.observer().eventPublished();
		added(event, this.own);
		tellSoon();
	}

	/**
	 * Others never hear a number of a series twice, and a process that was restored with
	 * its machine would use some again. The signs of that are a wall clock that was set,
	 * and a rumor that had to be refuted.
	 */
	private void checkSeries() {
		Rumor self = this.table.self();
		Rumor before = this.lastSelf;
		long apart = this.environment.nowMicros() - TimeUnit.NANOSECONDS.toMicros(this.memory.uptime());
		if (before != null && (Math.abs(apart - this.clocksApartMicros) > TimeUnit.SECONDS.toMicros(1)
				|| (self.incarnation() != before.incarnation() && Objects.equals(self.payload(), before.payload())))) {
			beginSeries();
		}
		this.lastSelf = self;
		this.clocksApartMicros = apart;
	}

	/** Not at random, because the source of randomness would be restored too. */
	private void beginSeries() {
		this.series = 1 + Math.floorMod(Hash64.fold(this.series, this.environment.nowMicros()), Supplement.MAX_BOOT_ID);
		this.number = 0;
	}

	private void checkAllowed(boolean canWait) {
		if (!this.abilities.has(Ability.EVENTS)) {
			throw new EventRejectedException("Events need the extension gossip, which this node does not use");
		}
		if (this.budget.isUsedUp(canWait)) {
			throw new EventRejectedException("Too many events: all members together may publish "
					+ EventBudget.PER_SECOND + " in a second, and " + EventBudget.AT_ONCE + " at once after a pause");
		}
	}

	/**
	 * Takes in what a member says. Who is no member here may be of another mesh.
	 */
	void receive(Message.Published message) {
		MemberUri sender = message.sender();
		if (sender == null || this.table.get(sender) == null) {
			return;
		}
		int heard = 0;
		for (Publication event : message.published()) {
			long age = this.memory.age(event.ageMillis());
			if (!isNews(event, age, sender)) {
				continue;
			}
			if (heard < EventBudget.AT_ONCE && this.budget.admits(event.origin(), age)) {
				heard++;
				hear(event, Duration.ofNanos(age));
			}
			else {
				this.environment.observer().eventRefused();
			}
		}
		tellSoon();
	}

	/** Where that is not certain, somebody is asked who can make it so. */
	private boolean isNews(Publication event, long age, MemberUri sender) {
		long id = event.id();
		boolean asked = this.repair.got(sender, id);
		if (!this.memory.offered(id, age)) {
			if (asked && sender.equals(event.origin())
					&& event.ageMillis() > TimeUnit.NANOSECONDS.toMillis(this.memory.uptime())) {
				// The origin has the last word
				this.memory.know(event);
			}
			return false;
		}
		boolean own = this.table.isSelf(event.origin());
		if (own && event.bootId() == this.series && event.number() > this.number) {
			// Somebody uses up the numbers of this node
			beginSeries();
		}
		if (own || !this.table.admission().isAllowed(event.origin()) || this.memory.isPast(event)) {
			this.memory.know(event);
			return false;
		}
		Freshness.Verdict verdict = this.freshness.judge(sender, age, this.memory.uptime() - age);
		if (verdict == Freshness.Verdict.UNPROVEN) {
			this.repair.want(sender, id);
		}
		return verdict == Freshness.Verdict.FRESH && isOfThisLife(event, age, sender, asked);
	}

	/**
	 * Only the origin knows an age exactly, and not how long the way took. That counts
	 * unless it sent the event unasked, to whom it knew by then.
	 */
	private boolean isOfThisLife(Publication event, long age, MemberUri sender, boolean asked) {
		boolean younger = age + this.freshness.way() <= this.memory.uptime();
		if (sender.equals(event.origin())) {
			if (asked && !younger) {
				this.memory.know(event);
				return false;
			}
			return true;
		}
		if (younger && this.memory.isSurelyYounger(event.id(), age, this.table.get(event.origin()) != null)) {
			return true;
		}
		if (this.abilities.can(event.origin(), Ability.EVENTS)) {
			this.repair.want(event.origin(), event.id());
		}
		return false;
	}

	private void hear(Publication event, Duration age) {
		Map.Entry<String, @Nullable Object> said = event.content().toMap().entrySet().iterator().next();
		this.memory.add(event, age.toNanos());
		if (this.others.size() >= EventMemory.MOST_KEPT) {
			this.others.remove();
		}
		added(event, this.others);
		this.environment.observer().eventHeard(age);
		this.environment.heard(new PublishedEvent(said.getKey(), said.getValue(), event.origin(), age));
	}

	private void added(Publication event, Queue<Long> untold) {
		untold.add(event.id());
		this.repair.wake();
	}

	private void tellSoon() {
		if (hasMore() && !this.next.isWaiting()) {
			long wait = this.dueNanos - this.environment.nanoTime();
			if (wait > 0) {
				this.next.in(Duration.ofNanos(wait), this::tell);
			}
			else {
				tell();
			}
		}
	}

	private boolean hasMore() {
		return !this.own.isEmpty() || !this.others.isEmpty();
	}

	private void tell() {
		if (this.rumors.isDue()) {
			this.next.in(FOR_RUMORS, this::tell);
			return;
		}
		this.dueNanos = this.environment.nanoTime() + PAUSE.toNanos();
		try {
			tellSome();
		}
		finally {
			if (hasMore()) {
				this.next.in(PAUSE, this::tell);
			}
		}
	}

	private void tellSome() {
		if (!this.own.isEmpty()) {
			this.mail.send(this.mail.draw(TOLD_BY_ORIGIN), this.own);
		}
		if (!this.others.isEmpty()) {
			this.mail.send(this.mail.draw(TOLD_BY_HEARER), this.others);
		}
	}

	/**
	 * Tells at once what this node itself still has to say, because it leaves. Those who
	 * want a proof for what it has just said will get none, so it says that again to
	 * more.
	 */
	void finish() {
		Queue<Long> last = this.memory.own(this.table.selfUri(), this.freshness.patience().multipliedBy(4));
		while (!last.isEmpty()) {
			this.mail.send(this.mail.draw(TOLD_AT_LAST), last);
		}
	}

	void stop() {
		this.own.clear();
		this.others.clear();
		this.next.cancel();
		this.repair.stop();
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.DropReason;
import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Introduction;
import io.membership.message.Message;
import io.membership.message.Rumor;
import io.membership.support.Backoff;
import io.membership.support.Latest;

/**
 * Keeps clusters with different names separate when they share a member. A member without
 * extensions ignores cluster names, so it can belong to several clusters and gossip the
 * members of each cluster to the others.
 * <p>
 * A non-member that only such a member reports is therefore pinged first. It is added
 * when it responds, which only nodes of this cluster do. The same applies to a sender
 * that reports itself alive in a message without a cluster tag; only PINGs and ACKs carry
 * the tag. Rumors from members with extensions are trusted, because those members apply
 * the same check.
 * <p>
 * A cluster with the default name starts filtering when it first encounters another
 * cluster. Authenticated packets always identify their cluster, so they need no extra
 * pings.
 */
final class Hearsay {

	/**
	 * The maximum number of tracked URIs. A URI that is dropped is reported or pinged
	 * again later.
	 */
	static final int MOST = 1024;

	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

	private final Scheduler scheduler;

	private final Transport transport;

	private final EventSink events;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Abilities abilities;

	private final Dissemination dissemination;

	private final Asker asker;

	private final Set<MemberUri> foreigners = new LinkedHashSet<>(0);

	/**
	 * The ping backoff for each unverified URI. A node of another cluster never responds.
	 */
	private final Map<MemberUri, Backoff> questions = new Latest<>(MOST);

	/**
	 * The sender of the current message, if that message is a PING or an ACK that passed
	 * the cluster check.
	 */
	private @Nullable MemberUri introduced;

	/**
	 * Creates the filter of one node.
	 * @param greet pings a URI
	 */
	Hearsay(Scheduler scheduler, Transport transport, EventSink events, Supplier<MembershipOptions> options,
			Clock clock, MemberTable table, Abilities abilities, Dissemination dissemination,
			Consumer<MemberUri> greet) {
		this.scheduler = scheduler;
		this.transport = transport;
		this.events = events;
		this.options = options;
		this.table = table;
		this.abilities = abilities;
		this.dissemination = dissemination;
		this.asker = new Asker(scheduler, options, clock, Asker.Pace.MANY, table::isStranger, greet);
	}

	/**
	 * Checks the cluster of a message's sender. Must be called before the message's
	 * rumors are processed.
	 * @return whether to drop the message, because it has a foreign cluster tag, or
	 * because it cannot carry a tag and the sender's last tag was foreign
	 */
	boolean isOfAnotherMesh(Message message) {
		MemberUri sender = message.sender();
		this.introduced = null;
		if (message instanceof Message.Ping ping) {
			return isOfAnotherMesh(Introduction.ofSource(ping.data()), ping.data().source(), sender);
		}
		if (message instanceof Message.Ack ack) {
			return isOfAnotherMesh(Introduction.ofTarget(ack.data()), ack.data().target(), sender);
		}
		boolean isForeign = this.table.notes(sender).isForeign() || this.foreigners.contains(sender);
		if (isForeign) {
			this.events.observer().dropped(DropReason.OTHER_CLUSTER);
		}
		return isForeign;
	}

	/**
	 * Checks the cluster tag of an introduction. In a relayed probe, the introduction
	 * describes a member other than the sender.
	 */
	private boolean isOfAnotherMesh(@Nullable Introduction introduction, @Nullable MemberUri whose,
			@Nullable MemberUri sender) {
		if (introduction != null && this.abilities.saysItsMesh()
				&& !this.transport.clusters().contains(introduction.cluster())) {
			MemberUri foreigner = (whose != null) ? whose : sender;
			this.events.foreign(foreigner, introduction.cluster());
			if (foreigner != null && !this.table.isSelf(foreigner)) {
				expose(foreigner);
			}
			return true;
		}
		if (sender != null && this.table.notes(sender).isForeign()) {
			this.table.note(sender, (notes) -> notes.setForeign(false));
		}
		this.foreigners.remove(sender);
		this.introduced = sender;
		return false;
	}

	/**
	 * Handles a URI that has sent a foreign cluster tag. If a known member with
	 * extensions has that URI, the foreign node may only share it. The member's
	 * capabilities are then cleared, so that it gets full PINGs, which carry the tag. It
	 * either responds as a member of this cluster or is declared dead. Any other member
	 * with that URI was added only through gossip from a shared member, and is removed.
	 */
	private void expose(MemberUri foreigner) {
		if (this.abilities.isCapable(foreigner) || this.table.notes(foreigner).isForeign()) {
			this.table.learn(foreigner, 0);
			this.table.note(foreigner, (notes) -> notes.setForeign(true));
			return;
		}
		if (this.foreigners.size() < MOST) {
			this.foreigners.add(foreigner);
		}
		if (this.table.remove(foreigner, Evidence.own(Cause.NOT_ALLOWED))) {
			this.dissemination.forget(this.dissemination.about(foreigner));
		}
	}

	/**
	 * Returns whether to ignore a rumor because its subject is a non-member that may
	 * belong to another cluster. A subject that is reported alive is pinged.
	 * @param reporter the sender of the rumor, or {@code null} if unknown
	 */
	boolean isUnvouched(Rumor rumor, @Nullable MemberUri reporter) {
		boolean isNamed = this.transport.cluster() != 0 && !this.transport.format().isAuthentic();
		if ((!isNamed && this.foreigners.isEmpty()) || this.table.get(rumor.uri()) != null) {
			return false;
		}
		if (reporter != null && reporter.equals(rumor.uri()) && reporter.equals(this.introduced) && rumor.isAlive()) {
			this.questions.remove(reporter);
			return false;
		}
		if (reporter != null && this.abilities.isCapable(reporter) && !this.foreigners.contains(rumor.uri())) {
			return false;
		}
		if (rumor.isAlive() && this.questions
			.computeIfAbsent(rumor.uri(),
					(uri) -> new Backoff(this.scheduler::nanoTime, () -> this.options.get().protocolPeriod(),
							() -> LONGEST_PAUSE))
			.isDue()) {
			this.asker.ask(rumor.uri());
		}
		return true;
	}

}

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
 * Keeps meshes of different names apart that have a member in common. One without
 * extensions neither says nor hears of which mesh somebody is, so it may be in several,
 * and tells each of the others. Whoever only such a member speaks of is therefore
 * greeted, and is a member as soon as it answers, which only those of this mesh do. So is
 * whoever says that it is alive in a message that cannot tell its mesh: only probes and
 * their answers can. Members that say of which mesh they are vouch for all others that
 * they know.
 * <p>
 * A mesh without a name begins with that when it meets another one. Where datagrams are
 * authenticated each of them says of which mesh it is, and nobody has to be asked.
 */
final class Hearsay {

	/** Whoever is one too many will be told of again, or asked once more. */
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

	/** Less and less often, because who is of another mesh never answers. */
	private final Map<MemberUri, Backoff> questions = new Latest<>(MOST);

	/** Who sent the last message, if that could have told that it is of another mesh. */
	private @Nullable MemberUri introduced;

	/**
	 * Creates the hearsay of one node.
	 * @param greet pings one URI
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
	 * Takes in who sends a message, before its rumors count.
	 * @return whether the message is dropped: it says that it is of another mesh, or it
	 * cannot tell and its sender last said so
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

	/** The sender may only have passed on how somebody else introduces itself. */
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
	 * A member that is known to understand extensions may only share its URI with one of
	 * another mesh. So it is asked in full from now on, which it answers if it is of this
	 * mesh, and dies if not. Any other is a member only because a go-between said so.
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
	 * Returns whether a rumor does not count because its subject, who is no member, may
	 * be of another mesh. Whoever is alive is asked.
	 * @param reporter who says so, if that is known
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

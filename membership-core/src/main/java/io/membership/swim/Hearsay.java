package io.membership.swim;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;
import org.jspecify.annotations.Nullable;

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
final class Hearsay extends Part {

	/** Whoever is one too many will be told of again, or asked once more. */
	static final int MOST = 1024;

	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

	private final Consumer<MemberUri> greet;

	private final Set<MemberUri> foreigners = new LinkedHashSet<>(0);

	private final Map<MemberUri, Question> questions = new LinkedHashMap<>(0);

	/** Capable members of whom somebody says that they are of another mesh. */
	private final Set<MemberUri> doubted = new LinkedHashSet<>(0);

	/** Who sent the last message, if that could have told that it is of another mesh. */
	private @Nullable MemberUri introduced;

	/**
	 * Creates the hearsay of one node.
	 * @param greet pings one URI
	 */
	Hearsay(Context context, Consumer<MemberUri> greet) {
		super(context);
		this.greet = greet;
	}

	/**
	 * Takes in who sends a message, before its rumors count.
	 * @return whether it is somebody who last said that it is of another mesh, which this
	 * message cannot tell
	 */
	boolean isOfAnotherMesh(Message message) {
		MemberUri sender = message.sender();
		this.introduced = (message instanceof Message.Ping || message instanceof Message.Ack) ? sender : null;
		if (this.introduced != null) {
			this.doubted.remove(sender);
			this.foreigners.remove(sender);
			return false;
		}
		return sender != null && (this.doubted.contains(sender) || this.foreigners.contains(sender));
	}

	/**
	 * Takes in that somebody is of another mesh. A member that is known to understand
	 * extensions may only share its URI with that one. So it is asked in full from now
	 * on, which it answers if it is of this mesh, and dies if not.
	 * @return whether it is a member here only because a go-between said so
	 */
	boolean isExposed(@Nullable MemberUri foreigner) {
		if (foreigner == null || this.table.isSelf(foreigner)) {
			return false;
		}
		if (this.abilities.isCapable(foreigner)) {
			this.table.learn(foreigner, 0);
			this.doubted.add(foreigner);
		}
		boolean isMember = this.table.get(foreigner) != null;
		if (isMember && this.doubted.contains(foreigner)) {
			return false;
		}
		this.doubted.remove(foreigner);
		if (this.foreigners.size() < MOST) {
			this.foreigners.add(foreigner);
		}
		return isMember;
	}

	/**
	 * Returns whether a rumor does not count because its subject, who is no member, may
	 * be of another mesh. Whoever is alive is asked.
	 * @param reporter who says so, if that is known
	 */
	boolean isDoubtful(Rumor rumor, @Nullable MemberUri reporter) {
		boolean isNamed = this.environment.cluster() != 0 && !this.environment.format().isAuthentic();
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
		if (rumor.isAlive()) {
			ask(rumor.uri());
		}
		return true;
	}

	/** Less and less often, because who is of another mesh never answers. */
	private void ask(MemberUri stranger) {
		long now = this.environment.nanoTime();
		Question last = this.questions.get(stranger);
		if (last != null && now - last.askedNanos() < last.pause().toNanos()) {
			return;
		}
		if (last == null && this.questions.size() >= MOST) {
			this.questions.remove(this.questions.keySet().iterator().next());
		}
		Duration pause = (last != null) ? Durations.doubled(last.pause(), LONGEST_PAUSE)
				: Durations.shorter(options().protocolPeriod(), LONGEST_PAUSE);
		this.questions.put(stranger, new Question(now, pause));
		this.clock.after(Duration.ZERO, () -> this.greet.accept(stranger));
	}

	/**
	 * Somebody was asked.
	 *
	 * @param askedNanos when
	 * @param pause for how long not to ask again
	 */
	private record Question(long askedNanos, Duration pause) {

	}

}

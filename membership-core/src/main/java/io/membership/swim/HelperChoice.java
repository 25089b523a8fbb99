package io.membership.swim;

import java.util.ArrayDeque;
import java.util.Queue;

import io.membership.MemberUri;
import io.membership.message.Rumor;
import org.jspecify.annotations.Nullable;

/**
 * The order in which others are asked to probe a silent member: at random (SWIM §4.1),
 * but first one that can say that it hears nothing either, if one is known, and before
 * that one who is likely to know more of the target than this node does. Those who share
 * another host with the target come last: they may be gone with it.
 */
final class HelperChoice {

	/**
	 * How many to look at for one, so that a large mesh costs no more than a small one.
	 */
	private static final int CANDIDATES = 64;

	private final MemberTable table;

	private final Abilities abilities;

	private final MemberUri target;

	private final @Nullable MemberUri first;

	private final Sample<Rumor> members;

	/** Those who were passed over, and come next. */
	private final Queue<MemberUri> passed = new ArrayDeque<>();

	private final Queue<MemberUri> neighbours = new ArrayDeque<>(0);

	/**
	 * Begins to choose.
	 * @param first who is likely to know more, if anybody is
	 */
	HelperChoice(MemberTable table, Abilities abilities, MemberUri target, @Nullable MemberUri first) {
		this.table = table;
		this.abilities = abilities;
		this.target = target;
		this.first = (!table.isReference() && isPossible(table.get(first))) ? first : null;
		this.members = table.sample();
		if (this.first != null) {
			this.passed.add(this.first);
		}
		if (abilities.has(Ability.NEGATIVE_ACKS)) {
			preferCapable();
		}
	}

	private void preferCapable() {
		Queue<MemberUri> others = new ArrayDeque<>();
		while (others.size() < CANDIDATES) {
			MemberUri other = draw();
			if (other == null) {
				break;
			}
			if (isCapable(other)) {
				this.passed.add(other);
				break;
			}
			others.add(other);
		}
		this.passed.addAll(others);
	}

	/** Whether a member can say that it hears nothing, as far as this node knows. */
	boolean isCapable(MemberUri helper) {
		return this.abilities.can(helper, Ability.NEGATIVE_ACKS);
	}

	/** Returns whom to ask next, or {@code null} if there is nobody left. */
	@Nullable MemberUri next() {
		MemberUri next = this.passed.poll();
		return (next != null) ? next : draw();
	}

	private @Nullable MemberUri draw() {
		while (this.members.hasNext()) {
			Rumor other = this.members.next();
			if (isPossible(other) && !other.uri().equals(this.first)) {
				if (!sharesItsFate(other.uri()) || this.neighbours.size() == CANDIDATES) {
					return other.uri();
				}
				this.neighbours.add(other.uri());
			}
		}
		return this.neighbours.poll();
	}

	private boolean sharesItsFate(MemberUri other) {
		return this.abilities.has(Ability.NEGATIVE_ACKS) && RefusalProbe.areNeighbours(other, this.target)
				&& !RefusalProbe.areNeighbours(other, this.table.selfUri());
	}

	private boolean isPossible(@Nullable Rumor other) {
		return other != null && other.isAlive() && !this.table.isSelf(other.uri()) && !other.uri().equals(this.target);
	}

}

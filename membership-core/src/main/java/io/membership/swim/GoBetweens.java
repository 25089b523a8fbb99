package io.membership.swim;

import java.util.HashMap;
import java.util.Map;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * Through whom members answered that this node does not reach itself. Where only a few
 * members connect two parts of a mesh, helpers drawn at random hardly ever reach the
 * target, and healthy members would be suspected for as long as that lasts.
 */
final class GoBetweens {

	/** More than a node needs that is cut off from half of its mesh. */
	private static final int MOST = 1024;

	private final Map<MemberUri, MemberUri> byTarget = new HashMap<>(0);

	/**
	 * Notes that a member answered on some path.
	 * @return whether it was another one the last time
	 */
	boolean answered(MemberUri target, @Nullable MemberUri through) {
		if (through == null || through.equals(target)) {
			return this.byTarget.remove(target) != null;
		}
		if (this.byTarget.size() == MOST && !this.byTarget.containsKey(target)) {
			// Members that are gone meanwhile
			this.byTarget.clear();
		}
		return !through.equals(this.byTarget.put(target, through));
	}

	/** Whether a member's last answer came through somebody else. */
	boolean isNeededFor(MemberUri target) {
		return this.byTarget.containsKey(target);
	}

	/**
	 * Returns whom to ask first about a member: who reached it the last time, or else
	 * whoever reached somebody whom this node did not.
	 */
	@Nullable MemberUri of(MemberUri target) {
		MemberUri known = this.byTarget.get(target);
		return (known != null || this.byTarget.isEmpty()) ? known : this.byTarget.values().iterator().next();
	}

}

package io.membership.test;

import java.util.function.BiPredicate;
import java.util.stream.IntStream;

import io.membership.MemberStatus;

/**
 * Factory methods for common {@link Condition conditions}. "Everyone" means every running
 * member, including frozen members. <pre class="code">
 * cluster.crash(7);
 * cluster.runUntil(Conditions.everyoneSees(7, MemberStatus.DEAD)).within(Duration.ofSeconds(15));
 * </pre>
 */
public final class Conditions {

	private Conditions() {
	}

	/**
	 * Returns a condition that holds when all other running members see a member with the
	 * given status.
	 * @param subject the number of the observed member
	 * @param status the expected status
	 * @return the condition
	 */
	public static Condition everyoneSees(int subject, MemberStatus status) {
		return everyone("everyone sees " + subject + " " + status,
				(mesh, member) -> member == subject || mesh.views().status(member, subject) == status);
	}

	/**
	 * Returns a condition that holds when at least one other running member sees a member
	 * with the given status.
	 * @param subject the number of the observed member
	 * @param status the expected status
	 * @return the condition
	 */
	public static Condition someoneSees(int subject, MemberStatus status) {
		Condition nobody = everyone("no member sees " + subject + " " + status,
				(mesh, member) -> member == subject || mesh.views().status(member, subject) != status);
		return named("someone sees " + subject + " " + status, (mesh) -> !nobody.holds(mesh));
	}

	/**
	 * Returns a condition that holds when all running members know the given incarnation
	 * of a member, or a later one.
	 * @param subject the number of the observed member
	 * @param incarnation the minimum incarnation
	 * @return the condition
	 */
	public static Condition everyoneKnows(int subject, long incarnation) {
		return everyone("everyone knows incarnation " + incarnation + " of " + subject,
				(mesh, member) -> mesh.views().incarnation(member, subject) >= incarnation);
	}

	/**
	 * Returns a condition that holds when all running members see the given value in a
	 * member's metadata (payload).
	 * @param subject the number of the observed member
	 * @param key the key of the payload entry
	 * @param value the expected value
	 * @return the condition
	 */
	public static Condition everyoneSeesPayload(int subject, String key, Object value) {
		return everyone("everyone sees " + key + "=" + value + " at " + subject,
				(mesh, member) -> value.equals(mesh.views().payload(member, subject).get(key)));
	}

	/**
	 * Returns a condition that holds when every running member sees exactly the running
	 * members as alive.
	 * @return the condition
	 */
	public static Condition allSeeAll() {
		return everyone("all members see each other alive", (mesh, member) -> mesh.views().isRight(member));
	}

	/**
	 * Returns a condition that holds when all running members agree on the status,
	 * incarnation and payload of every alive or suspect member.
	 * @return the condition
	 */
	public static Condition viewsAreEqual() {
		return named("all member lists are equal",
				(mesh) -> IntStream.rangeClosed(1, mesh.size())
					.filter(mesh::isRunning)
					.mapToLong(mesh.views()::digest)
					.distinct()
					.limit(2)
					.count() < 2);
	}

	/**
	 * Returns a condition that holds when both given conditions hold.
	 * @param one the first condition
	 * @param other the second condition
	 * @return the combined condition
	 */
	public static Condition both(Condition one, Condition other) {
		Condition both = (mesh) -> one.holds(mesh) && other.holds(mesh);
		if (one.dependsOnViewsOnly() && other.dependsOnViewsOnly()) {
			return named(one + " and " + other, both);
		}
		return both;
	}

	private static Condition named(String name, Condition condition) {
		return new Condition() {

			@Override
			public boolean holds(SimulatedMesh mesh) {
				return condition.holds(mesh);
			}

			@Override
			public boolean dependsOnViewsOnly() {
				return true;
			}

			@Override
			public String toString() {
				return name;
			}

		};
	}

	/**
	 * Returns a condition that tests every running member. The member that failed the
	 * last test is tested first, because it probably still fails.
	 */
	private static Condition everyone(String name, BiPredicate<SimulatedMesh, Integer> agrees) {
		int[] lastAgainst = { 1 };
		return named(name, (mesh) -> {
			int size = mesh.size();
			for (int i = 0; i < size; i++) {
				int member = (lastAgainst[0] + i - 1) % size + 1;
				if (mesh.isRunning(member) && !agrees.test(mesh, member)) {
					lastAgainst[0] = member;
					return false;
				}
			}
			return true;
		});
	}

}

package io.membership.measure;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.MemberUri;

/**
 * The member lists of all nodes at one instant. Each list holds semicolon-separated
 * entries with the fields on which members must agree.
 *
 * @param byObserver the member list of each node
 */
record CollectedMemberLists(Map<MemberUri, String> byObserver) {

	private static final String SEPARATOR = ";";

	private static final String ALIVE = ",alive,";

	/**
	 * Whether all member lists are identical and contain exactly this many members, all
	 * alive.
	 */
	boolean hasConverged(int members) {
		Set<String> different = Set.copyOf(this.byObserver.values());
		return this.byObserver.size() == members && different.size() == 1
				&& entries().allMatch((entry) -> entry.contains(ALIVE)) && entries().count() == members;
	}

	/** Returns the distinct entries of all member lists. */
	private Stream<String> entries() {
		return this.byObserver.values().stream().flatMap((view) -> Stream.of(view.split(SEPARATOR, -1))).distinct();
	}

	/** Describes each distinct member list and the nodes that hold it. */
	String details() {
		return this.byObserver.keySet()
			.stream()
			.collect(Collectors.groupingBy(this.byObserver::get, Collectors.toCollection(TreeSet::new)))
			.entrySet()
			.stream()
			.map((view) -> view.getValue() + " see " + view.getKey())
			.collect(Collectors.joining("\n"));
	}

	@Override
	public String toString() {
		return this.byObserver.size() + " members with " + Set.copyOf(this.byObserver.values()).size()
				+ " different views, of members that are not alive: "
				+ entries().filter((entry) -> !entry.contains(ALIVE)).count();
	}

}

package io.membership.node.snapshot;

import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.node.state.ReadableMemberList;
import io.membership.packet.Rumor;
import io.membership.swim.MemberSnapshots;
import io.membership.swim.state.MemberSnapshot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which members a {@link NodeSnapshot} contains.
 */
class NodeSnapshotTests {

	private static final MemberUri SELF = uri(1);

	private final ReadableMemberList view = new ReadableMemberList(member(SELF, MemberStatus.ALIVE, 17), 1, () -> 0);

	@Test
	void holdsThisNodeWithItsIncarnation() {
		assertThat(NodeSnapshot.of(this.view, Set.of())).isEqualTo(new NodeSnapshot(SELF, 17, Set.of()));
	}

	@ParameterizedTest
	@EnumSource(value = MemberStatus.class, names = "LEFT", mode = EnumSource.Mode.EXCLUDE)
	void containsMembersThatMayReturn(MemberStatus status) {
		this.view.put(sighting(uri(2), status, 1));
		assertThat(NodeSnapshot.of(this.view, Set.of()).members()).containsExactly(uri(2));
	}

	@Test
	void omitsMembersThatLeft() {
		this.view.put(sighting(uri(2), MemberStatus.LEFT, 1));
		assertThat(NodeSnapshot.of(this.view, Set.of(uri(2))).members()).isEmpty();
	}

	@Test
	void isolatedNodeKeepsEarlierMembers() {
		this.view.put(sighting(uri(2), MemberStatus.DEAD, 1));
		assertThat(NodeSnapshot.of(this.view, Set.of(uri(3))).members()).containsExactlyInAnyOrder(uri(2), uri(3));
	}

	@Test
	void nodeWithAnAlivePeerDropsEarlierMembers() {
		this.view.put(sighting(uri(2), MemberStatus.ALIVE, 1));
		assertThat(NodeSnapshot.of(this.view, Set.of(uri(3))).members()).containsExactly(uri(2));
	}

	@Test
	void largeClusterIsTruncatedToTheLimit() {
		put(1500, MemberStatus.ALIVE);
		assertThat(NodeSnapshot.of(this.view, Set.of()).members()).hasSize(1000);
	}

	@Test
	void truncationIsIndependentOfInsertionOrder() {
		put(1500, MemberStatus.ALIVE);
		ReadableMemberList otherOrder = new ReadableMemberList(member(SELF, MemberStatus.ALIVE, 17), 1, () -> 0);
		copyTo(otherOrder);
		assertThat(NodeSnapshot.of(this.view, Set.of())).isEqualTo(NodeSnapshot.of(otherOrder, Set.of()));
	}

	@Test
	void eachNodeKeepsADifferentSubset() {
		put(5000, MemberStatus.ALIVE);
		ReadableMemberList another = new ReadableMemberList(member(uri(9999), MemberStatus.ALIVE, 1), 1, () -> 0);
		copyTo(another);
		Set<MemberUri> members = NodeSnapshot.of(this.view, Set.of()).members();
		assertThat(NodeSnapshot.of(another, Set.of()).members().stream().filter(members::contains).count())
			.isBetween(100L, 400L);
	}

	@Test
	void truncationPrefersAliveMembers() {
		put(2000, MemberStatus.DEAD);
		put(500, MemberStatus.ALIVE);
		Set<MemberUri> members = NodeSnapshot.of(this.view, Set.of()).members();
		assertThat(IntStream.rangeClosed(2, 501).mapToObj(NodeSnapshotTests::uri)).allMatch(members::contains);
	}

	@Test
	void earlierMembersDoNotExceedTheLimit() {
		put(900, MemberStatus.DEAD);
		Set<MemberUri> earlier = Set
			.copyOf(IntStream.rangeClosed(2001, 2500).mapToObj(NodeSnapshotTests::uri).toList());
		assertThat(NodeSnapshot.of(this.view, earlier).members()).hasSize(1000);
	}

	private void put(int count, MemberStatus status) {
		IntStream.rangeClosed(2, count + 1).forEach((number) -> this.view.put(sighting(uri(number), status, 1)));
	}

	private void copyTo(ReadableMemberList other) {
		this.view.snapshot()
			.values()
			.forEach((member) -> other.put(sighting(member.uri(), member.status(), member.incarnation())));
	}

	private static MemberSnapshot sighting(MemberUri uri, MemberStatus status, long incarnation) {
		return MemberSnapshots.of(new Rumor(uri, status, incarnation, null, 0), 0);
	}

	private static Member member(MemberUri uri, MemberStatus status, long incarnation) {
		return new Member(uri, status, incarnation, Map.of(), Instant.EPOCH, null, null, null);
	}

	private static MemberUri uri(int number) {
		return MemberUri.of("10.0." + number / 256 + "." + number % 256, 3301);
	}

}

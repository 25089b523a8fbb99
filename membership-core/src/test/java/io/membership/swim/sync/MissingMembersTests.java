package io.membership.swim.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.message.MemberListDigest;
import io.membership.message.MemberListDigest.Entry;
import io.membership.message.Rumor;
import io.membership.swim.SwimTestData;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MissingMembers}.
 */
class MissingMembersTests {

	@Test
	void findsEverySubsetOfARange() {
		List<Rumor> all = members(8);
		for (int subset = 0; subset < (1 << all.size()); subset++) {
			List<Rumor> lacking = new ArrayList<>();
			List<Rumor> present = new ArrayList<>();
			for (int i = 0; i < all.size(); i++) {
				(((subset & (1 << i)) != 0) ? lacking : present).add(all.get(i));
			}
			assertThat(find(all, present, 1).entries()).map(Entry::known).containsExactlyInAnyOrderElementsOf(lacking);
		}
	}

	@Test
	void missingMembersOfAllRangesAreSortedAndLeaveNoDifference() {
		List<Rumor> all = members(200);
		MissingMembers missing = find(all, all.subList(0, 150), 64);
		assertThat(missing.entries()).map(Entry::known).containsExactlyInAnyOrderElementsOf(all.subList(150, 200));
		assertThat(missing.entries()).map(Entry::hash).isSortedAccordingTo(Long::compareUnsigned);
		assertThat(missing.digestsAfterwards()).isEqualTo(new MemberListDigest(all).digests(64));
	}

	@Test
	void rangeStillDiffersIfThePeerHasAnotherState() {
		List<Rumor> theirs = List.of(alive(1), rumor(uri(2), MemberStatus.ALIVE, 2));
		MissingMembers missing = find(members(3), theirs, 1);
		assertThat(missing.entries()).isEmpty();
		assertThat(missing.digestsAfterwards()).isEqualTo(new MemberListDigest(theirs).digests(1));
	}

	@Test
	void largeRangeIsNotSearched() {
		assertThat(find(members(MissingMembers.MAX_RANGE_SIZE), members(1), 1).entries()).isNotEmpty();
		assertThat(find(members(MissingMembers.MAX_RANGE_SIZE + 1), members(1), 1).entries()).isEmpty();
	}

	private static MissingMembers find(List<Rumor> mine, List<Rumor> theirs, int ranges) {
		return MissingMembers.find(new MemberListDigest(mine), new MemberListDigest(theirs).digests(ranges));
	}

	private static List<Rumor> members(int count) {
		return IntStream.rangeClosed(1, count).mapToObj(SwimTestData::alive).toList();
	}

}

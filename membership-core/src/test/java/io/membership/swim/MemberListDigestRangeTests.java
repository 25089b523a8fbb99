package io.membership.swim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.MemberListDigest;
import io.membership.packet.MemberListDigest.Range;
import io.membership.packet.Rumor;
import io.membership.swim.state.MemberTable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link MemberListDigest} divides a member list into hash ranges and finds the
 * ranges that differ.
 */
class MemberListDigestRangeTests {

	private final MemberTable table = tableOf(100);

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 4, 64, 256 })
	void partDigestsAddUpToTheTotalDigest(int parts) {
		List<Long> digests = this.table.gossipSnapshot().digests(parts);
		assertThat(digests).hasSize(parts);
		assertThat(digests.stream().mapToLong(Long::longValue).sum()).isEqualTo(this.table.digest()).isNotZero();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 8, 256 })
	void partsCoverAllMembers(int parts) {
		MemberListDigest view = this.table.gossipSnapshot();
		List<Rumor> members = new ArrayList<>();
		for (int part = 0; part < parts; part++) {
			Range range = Range.ofBuckets(part, part + 1, parts);
			view.within(range).forEach((entry) -> {
				assertThat(contains(range, entry.hash())).isTrue();
				members.add(entry.known());
			});
		}
		assertThat(members).hasSize(100).containsExactlyInAnyOrderElementsOf(this.table.all().toList());
	}

	@Test
	void entriesAreInTheOrderOfUnsignedHashes() {
		List<MemberListDigest.Entry> entries = this.table.gossipSnapshot()
			.within(new Range(0, MemberListDigest.MAX_HASH));
		assertThat(entries).hasSize(100)
			.isSortedAccordingTo((one, other) -> Long.compareUnsigned(one.hash(), other.hash()));
		assertThat(entries.get(99).hash()).isNegative();
	}

	@Test
	void rangeBoundsAreInclusive() {
		List<MemberListDigest.Entry> all = this.table.gossipSnapshot().within(new Range(0, MemberListDigest.MAX_HASH));
		long from = all.get(40).hash();
		long to = all.get(60).hash();
		assertThat(this.table.gossipSnapshot().within(new Range(from, to))).hasSize(21);
		assertThat(this.table.gossipSnapshot().within(new Range(from + 1, to - 1))).hasSize(19);
		assertThat(this.table.gossipSnapshot().within(new Range(to, from))).isEmpty();
	}

	@Test
	void equalMemberListsHaveNoDifferences() {
		MemberListDigest other = tableOf(100).gossipSnapshot();
		assertThat(this.table.gossipSnapshot().differences(other.digests(16))).isEmpty();
	}

	@Test
	void oneDifferenceIsInOneRange() {
		MemberTable changed = tableOf(100);
		changed.apply(rumor(uri(7), MemberStatus.ALIVE, 2), EVIDENCE);
		List<Range> differences = this.table.gossipSnapshot().differences(changed.gossipSnapshot().digests(16));
		assertThat(differences).singleElement()
			.satisfies((range) -> assertThat(contains(range, MemberListDigest.hash(uri(7)))).isTrue())
			.isEqualTo(new Range(differences.get(0).from(), differences.get(0).from() + (1L << 60) - 1));
	}

	@Test
	void neighboringDifferencesAreOneRange() {
		MemberListDigest empty = tableOf(0).gossipSnapshot();
		assertThat(this.table.gossipSnapshot().differences(empty.digests(8)))
			.containsExactly(new Range(0, MemberListDigest.MAX_HASH));
		assertThat(this.table.gossipSnapshot().differences(empty.digests(1)))
			.containsExactly(new Range(0, MemberListDigest.MAX_HASH));
	}

	@Test
	void everyDifferenceIsInARange() {
		Set<MemberUri> changes = new HashSet<>();
		MemberTable changed = tableOf(100);
		for (int i = 3; i < 100; i += 11) {
			changed.apply(rumor(uri(i), MemberStatus.SUSPECT, 1), EVIDENCE);
			changes.add(uri(i));
		}
		List<Range> differences = this.table.gossipSnapshot().differences(changed.gossipSnapshot().digests(64));
		assertThat(changes).hasSize(9)
			.allSatisfy(
					(uri) -> assertThat(differences).filteredOn((range) -> contains(range, MemberListDigest.hash(uri)))
						.hasSize(1));
		assertThat(differences).hasSizeGreaterThan(1);
	}

	@Test
	void departedMemberIsListedButCausesNoDifference() {
		MemberTable more = tableOf(100);
		more.apply(rumor(uri(500), MemberStatus.DEAD, 1), EVIDENCE);
		assertThat(this.table.gossipSnapshot().differences(more.gossipSnapshot().digests(16))).isEmpty();
		assertThat(more.gossipSnapshot().within(new Range(0, MemberListDigest.MAX_HASH))).hasSize(101);
	}

	private static MemberTable tableOf(int members) {
		MemberTable table = SwimTestData.fixture(VirtualEnvironment.isolated()).table();
		for (int i = 1; i <= members; i++) {
			table.apply(alive(i), EVIDENCE);
		}
		return table;
	}

	private static boolean contains(MemberListDigest.Range range, long hash) {
		return Long.compareUnsigned(range.from(), hash) <= 0 && Long.compareUnsigned(hash, range.to()) <= 0;
	}

}

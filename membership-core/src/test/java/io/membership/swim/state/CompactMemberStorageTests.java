package io.membership.swim.state;

import java.util.stream.IntStream;

import io.membership.MemberStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link CompactMemberStorage}.
 */
class CompactMemberStorageTests {

	private static final int MEMBERS = 100;

	private final CompactMemberStorage store = new CompactMemberStorage();

	@BeforeEach
	void addMany() {
		for (int number = 1; number <= MEMBERS; number++) {
			int index = this.store.put(alive(number));
			this.store.touch(index, timestamp(number));
			if (number % 3 == 0) {
				this.store.setMeasurements(index, contact(number));
			}
		}
	}

	@Test
	void removalLeavesNoGaps() {
		removeEven();
		assertThat(IntStream.range(0, this.store.size()).mapToObj((index) -> this.store.at(index).uri()))
			.containsExactlyInAnyOrderElementsOf(
					IntStream.range(0, MEMBERS / 2).mapToObj((half) -> uri(2 * half + 1)).toList());
	}

	@Test
	void remainingMembersKeepTheirDataAfterRemovals() {
		removeEven();
		assertThat(IntStream.range(0, MEMBERS / 2).map((half) -> 2 * half + 1)).allSatisfy((number) -> {
			int index = this.store.find(uri(number));
			assertThat(this.store.at(index)).isEqualTo(alive(number));
			assertThat(this.store.timestampMicros(index)).isEqualTo(timestamp(number));
			assertThat(this.store.measurements(index))
				.isEqualTo((number % 3 == 0) ? contact(number) : PeerMeasurements.NONE);
		});
	}

	@Test
	void repeatedLookupFollowsAMoveAndARemoval() {
		int freed = this.store.find(uri(1));
		assertThat(this.store.find(uri(MEMBERS))).isEqualTo(MEMBERS - 1);
		this.store.remove(freed);
		assertThat(this.store.find(uri(MEMBERS))).isEqualTo(freed);
		this.store.remove(freed);
		assertThat(this.store.find(uri(MEMBERS))).isEqualTo(CompactMemberStorage.ABSENT);
	}

	@Test
	void aRemovedMemberIsNotFound() {
		removeEven();
		assertThat(this.store.find(uri(2))).isEqualTo(CompactMemberStorage.ABSENT);
	}

	@Test
	void reAddedMemberHasNoMeasurements() {
		removeEven();
		assertThat(this.store.measurements(this.store.put(alive(6)))).isSameAs(PeerMeasurements.NONE);
	}

	@Test
	void storeWorksWithoutAnyMeasurements() {
		CompactMemberStorage emptyStore = new CompactMemberStorage();
		emptyStore.remove(emptyStore.put(alive(1)));
		assertThat(emptyStore.measurements(emptyStore.put(alive(2)))).isSameAs(PeerMeasurements.NONE);
	}

	@Test
	void aliveMembersAreCounted() {
		removeEven();
		this.store.put(rumor(uri(1), MemberStatus.DEAD, 1));
		this.store.put(rumor(uri(3), MemberStatus.ALIVE, 2));
		this.store.put(rumor(uri(2), MemberStatus.LEFT, 1));
		assertThat(this.store.aliveCount()).isEqualTo(MEMBERS / 2 - 1);
	}

	private void removeEven() {
		for (int number = 2; number <= MEMBERS; number += 2) {
			this.store.remove(this.store.find(uri(number)));
		}
	}

	private static PeerMeasurements contact(int number) {
		return PeerMeasurements.NONE.withCapabilities(number);
	}

	private static long timestamp(int number) {
		return number * 1_000_000L;
	}

}

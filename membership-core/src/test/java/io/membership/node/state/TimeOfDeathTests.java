package io.membership.node.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.MemberSnapshots;
import io.membership.test.ManualClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests {@link ReadableMemberList#timeSinceDeath}, which decides whether messages are
 * kept for a dead member.
 */
class TimeOfDeathTests {

	private static final Member SELF = new Member(MemberUri.of("self", 1), MemberStatus.ALIVE, 1, Map.of(),
			Instant.EPOCH, null, null, null);

	private static final MemberUri OTHER = MemberUri.of("other", 1);

	private final ManualClock clock = new ManualClock();

	private final ReadableMemberList list = new ReadableMemberList(SELF, 1, this.clock::nanoTime);

	@ParameterizedTest
	@EnumSource(names = { "ALIVE", "SUSPECT" })
	void timeCountsFromTheChangeToDead(MemberStatus before) {
		seeForASecond(before, MemberStatus.DEAD);
		assertThat(this.list.timeSinceDeath(OTHER)).isEqualTo(Duration.ofSeconds(1));
	}

	@Test
	void laterUpdatesOfADeadMemberKeepTheTime() {
		seeForASecond(MemberStatus.ALIVE, MemberStatus.DEAD, MemberStatus.NON_DECRYPTABLE, MemberStatus.DEAD);
		assertThat(this.list.timeSinceDeath(OTHER)).isEqualTo(Duration.ofSeconds(3));
	}

	@Test
	void secondDeathHasItsOwnTime() {
		seeForASecond(MemberStatus.ALIVE, MemberStatus.DEAD, MemberStatus.ALIVE, MemberStatus.DEAD);
		assertThat(this.list.timeSinceDeath(OTHER)).isEqualTo(Duration.ofSeconds(1));
	}

	@Test
	void memberThatWasNeverSeenLiveHasNoTime() {
		seeForASecond(MemberStatus.DEAD, MemberStatus.DEAD);
		assertThat(this.list.timeSinceDeath(OTHER)).isNull();
	}

	@ParameterizedTest
	@EnumSource(names = { "ALIVE", "DEAD" })
	void processThatWasNeverSeenLiveHasNoTime(MemberStatus predecessor) {
		seeForASecond(MemberStatus.ALIVE, predecessor);
		put(MemberStatus.DEAD, 2);
		assertThat(this.list.timeSinceDeath(OTHER)).isNull();
	}

	@Test
	void leaveIsNotADeath() {
		seeForASecond(MemberStatus.ALIVE, MemberStatus.LEFT);
		assertThat(this.list.timeSinceDeath(OTHER)).isNull();
	}

	@Test
	void removedMemberHasNoTime() {
		seeForASecond(MemberStatus.ALIVE, MemberStatus.DEAD);
		this.list.remove(OTHER);
		assertThat(this.list.timeSinceDeath(OTHER)).isNull();
	}

	@Test
	void resetForgetsTheTimes() {
		seeForASecond(MemberStatus.ALIVE, MemberStatus.DEAD);
		this.list.reset(SELF);
		assertThat(this.list.timeSinceDeath(OTHER)).isNull();
	}

	private void seeForASecond(MemberStatus... statuses) {
		for (MemberStatus status : statuses) {
			put(status, 1);
			this.clock.advance(Duration.ofSeconds(1));
		}
	}

	private void put(MemberStatus status, long bootId) {
		RumorExtensionFields process = RumorExtensionFields.ofSelf(RumorExtensionFields.UNKNOWN, bootId);
		this.list.put(MemberSnapshots.of(new Rumor(OTHER, status, 1, null, 0, process), 0));
	}

}

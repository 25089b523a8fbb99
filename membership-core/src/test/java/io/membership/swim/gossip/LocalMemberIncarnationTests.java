package io.membership.swim.gossip;

import java.time.Duration;
import java.util.Set;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import io.membership.swim.state.MemberTable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests incarnations that are derived from the wall clock, and the rejection of
 * implausibly high incarnations.
 */
class LocalMemberIncarnationTests {

	private static final long MAX_JUMP = 1L << 40;

	private static final long LOCAL_INCARNATION = 7;

	private final VirtualEnvironment environment = VirtualEnvironment.isolated();

	private final ProtocolFixture context = NoOpListeners.fixture(this.environment, () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.IDENTITY))
		.build();

	private final LocalMemberAnnouncer self = this.context.newLocalMember(this.context.newDissemination());

	@BeforeEach
	void addMembers() {
		this.table.apply(rumor(uri(1), MemberStatus.ALIVE, LOCAL_INCARNATION), EVIDENCE);
		this.table.apply(rumor(uri(2), MemberStatus.ALIVE, 3)
			.with(RumorExtensionFields.ofSelf(RumorExtensionFields.UNKNOWN, 99)), EVIDENCE);
		this.table.apply(rumor(uri(3), MemberStatus.ALIVE, 3), EVIDENCE);
	}

	@Test
	void theFirstIncarnationIsTheTimeInSeconds() {
		this.environment.time().advance(Duration.ofMillis(4999));
		assertThat(firstIncarnation(1)).isEqualTo(1_700_000_004L);
	}

	@Test
	void firstIncarnationIsNotBelowTheRequestedMinimum() {
		assertThat(firstIncarnation(1_700_000_001L)).isEqualTo(1_700_000_001L);
	}

	@Test
	void clockBeforeTheEpochIsIgnored() {
		this.environment.setClockAhead(Duration.ofDays(-365 * 60));
		assertThat(firstIncarnation(1)).isEqualTo(1);
	}

	@Test
	void withoutTheExtensionTheClockDoesNotMatter() {
		this.options = MembershipOptions.REFERENCE;
		assertThat(firstIncarnation(1)).isEqualTo(1);
	}

	@Test
	void implausibleIncarnationOfThisNodeIsRejectedAndCounted() {
		assertThat(rejects(1, LOCAL_INCARNATION + MAX_JUMP + 1)).isTrue();
		assertThat(this.environment.counts().dropped()).containsExactly(DropReason.IMPLAUSIBLE);
	}

	@Test
	void maximumIncarnationIsImplausible() {
		assertThat(rejects(1, Rumor.MAX_INCARNATION)).isTrue();
	}

	@Test
	void plausibleIncarnationIsAccepted() {
		assertThat(rejects(1, LOCAL_INCARNATION + MAX_JUMP)).isFalse();
		assertThat(this.environment.counts().dropped()).isEmpty();
	}

	@Test
	void implausibleIncarnationOfAMemberWithABootIdIsRejected() {
		assertThat(rejects(2, 3 + MAX_JUMP + 1)).isTrue();
		assertThat(rejects(2, 3 + MAX_JUMP)).isFalse();
	}

	@Test
	void anyIncarnationOfATarantoolMemberIsAccepted() {
		assertThat(rejects(3, Rumor.MAX_INCARNATION)).isFalse();
	}

	@Test
	void anyIncarnationOfAnUnknownMemberIsAccepted() {
		assertThat(rejects(4, Rumor.MAX_INCARNATION)).isFalse();
	}

	@Test
	void nothingIsRejectedWithoutTheExtension() {
		this.options = MembershipOptions.REFERENCE;
		assertThat(rejects(1, Rumor.MAX_INCARNATION)).isFalse();
	}

	private boolean rejects(int number, long incarnation) {
		return this.self.rejectsAsImplausible(rumor(uri(number), MemberStatus.DEAD, incarnation));
	}

	private long firstIncarnation(long atLeast) {
		this.table.renameSelf(uri(9));
		this.self.announceAlive(atLeast, SwimTestData.EMPTY);
		return this.table.self().incarnation();
	}

}

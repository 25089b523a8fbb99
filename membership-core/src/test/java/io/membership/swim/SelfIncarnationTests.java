package io.membership.swim;

import java.time.Duration;
import java.util.Set;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.membership.DropReason;
import io.membership.MemberStatus;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests incarnations that are derived from the wall clock, and the rejection of
 * implausibly high incarnations.
 */
class SelfIncarnationTests {

	private static final long LEAP = 1L << 40;

	private static final long MINE = 7;

	private final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final ProtocolFixture context = Unwired.context(this.environment, () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private MembershipOptions options = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.IDENTITY))
		.build();

	private final Self self = this.context.newSelf(this.context.newDissemination());

	@BeforeEach
	void appear() {
		this.table.adopt(rumor(uri(1), MemberStatus.ALIVE, MINE), EVIDENCE);
		this.table.adopt(rumor(uri(2), MemberStatus.ALIVE, 3).with(Supplement.ofSelf(Supplement.UNKNOWN, 99)),
				EVIDENCE);
		this.table.adopt(rumor(uri(3), MemberStatus.ALIVE, 3), EVIDENCE);
	}

	@Test
	void theFirstIncarnationIsTheTimeInSeconds() {
		this.environment.time().advance(Duration.ofMillis(4999));
		assertThat(first(1)).isEqualTo(1_700_000_004L);
	}

	@Test
	void firstIncarnationIsNotBelowTheRequestedMinimum() {
		assertThat(first(1_700_000_001L)).isEqualTo(1_700_000_001L);
	}

	@Test
	void clockBeforeTheEpochIsIgnored() {
		this.environment.setClockAhead(Duration.ofDays(-365 * 60));
		assertThat(first(1)).isEqualTo(1);
	}

	@Test
	void withoutTheExtensionTheClockDoesNotMatter() {
		this.options = MembershipOptions.REFERENCE;
		assertThat(first(1)).isEqualTo(1);
	}

	@Test
	void implausibleIncarnationOfThisNodeIsRejectedAndCounted() {
		assertThat(refuses(1, MINE + LEAP + 1)).isTrue();
		assertThat(this.environment.counts().dropped()).containsExactly(DropReason.IMPLAUSIBLE);
	}

	@Test
	void maximumIncarnationIsImplausible() {
		assertThat(refuses(1, Rumor.MAX_INCARNATION)).isTrue();
	}

	@Test
	void plausibleIncarnationIsAccepted() {
		assertThat(refuses(1, MINE + LEAP)).isFalse();
		assertThat(this.environment.counts().dropped()).isEmpty();
	}

	@Test
	void implausibleIncarnationOfAMemberWithABootIdIsRejected() {
		assertThat(refuses(2, 3 + LEAP + 1)).isTrue();
		assertThat(refuses(2, 3 + LEAP)).isFalse();
	}

	@Test
	void anyIncarnationOfATarantoolMemberIsAccepted() {
		assertThat(refuses(3, Rumor.MAX_INCARNATION)).isFalse();
	}

	@Test
	void anyIncarnationOfAnUnknownMemberIsAccepted() {
		assertThat(refuses(4, Rumor.MAX_INCARNATION)).isFalse();
	}

	@Test
	void nothingIsRejectedWithoutTheExtension() {
		this.options = MembershipOptions.REFERENCE;
		assertThat(refuses(1, Rumor.MAX_INCARNATION)).isFalse();
	}

	private boolean refuses(int number, long incarnation) {
		return this.self.refuses(rumor(uri(number), MemberStatus.DEAD, incarnation));
	}

	private long first(long atLeast) {
		this.table.renameSelf(uri(9));
		this.self.appear(atLeast, Samples.EMPTY);
		return this.table.self().incarnation();
	}

}

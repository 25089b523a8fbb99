package io.membership.swim.sync;

import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.message.Message.Capability;
import io.membership.swim.FailureDetectorFixture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ExchangePeerSelector}.
 */
class ExchangePeerSelectorTests {

	private static final MemberUri SEED = uri(2);

	private static final MemberUri PEER = uri(3);

	private static final long SECOND = Duration.ofSeconds(1).toNanos();

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	private @Nullable MemberUri seed = SEED;

	private final ExchangePeerSelector selector = new ExchangePeerSelector(() -> this.fixture.options,
			this.fixture.table, this.fixture.context.capabilities(), () -> Stream.ofNullable(this.seed));

	@Test
	void selectsTheDifferingPeerWithoutAMassJoin() {
		growTo(50);
		assertThat(this.selector.select(PEER, SECOND)).isEqualTo(PEER);
	}

	@Test
	void selectsTheSeedAfterOnePeriodPerHundredMembers() {
		growTo(300);
		assertThat(this.selector.select(PEER, 3 * SECOND - 1)).isNull();
		assertThat(this.selector.select(PEER, 3 * SECOND)).isEqualTo(SEED);
		this.selector.onStatesReceived();
		assertThat(this.selector.select(PEER, 3 * SECOND)).isEqualTo(SEED);
	}

	@Test
	void waitsAtMostTenPeriods() {
		growTo(2000);
		assertThat(this.selector.select(PEER, 10 * SECOND)).isEqualTo(SEED);
	}

	@Test
	void selectsTheDifferingPeerIfTheSeedChangedNothing() {
		growTo(300);
		assertThat(this.selector.select(PEER, 3 * SECOND)).isEqualTo(SEED);
		assertThat(this.selector.select(PEER, SECOND)).isEqualTo(PEER);
	}

	@Test
	void selectsTheDifferingPeerIfNoOtherMemberCanServeAsTheSeed() {
		growTo(300);
		MemberUri withoutDigests = uri(4);
		Stream.of(null, FailureDetectorFixture.SELF, withoutDigests).forEach((unusable) -> {
			this.seed = unusable;
			assertThat(this.selector.select(PEER, SECOND)).isEqualTo(PEER);
		});
	}

	@Test
	void avoidsASeedThatKnowsLessThanThisNode() {
		growTo(300);
		assertThat(this.selector.select(PEER, 3 * SECOND)).isEqualTo(SEED);
		this.selector.onStatesReceived();
		for (int exchange = 0; exchange < ExchangePeerSelector.RANDOM_EXCHANGES; exchange++) {
			this.selector.onStatesPushed();
			assertThat(this.selector.select(PEER, SECOND)).isEqualTo(PEER);
		}
		assertThat(this.selector.select(PEER, 3 * SECOND)).isEqualTo(SEED);
	}

	private void growTo(int members) {
		IntStream.rangeClosed(2, members).forEach((number) -> this.fixture.add(uri(number)));
		this.fixture.table.updateMeasurements(SEED, Capability.VIEW_DIGEST.bit());
		this.fixture.table.updateMeasurements(FailureDetectorFixture.SELF, Capability.VIEW_DIGEST.bit());
		this.fixture.table.massJoin().onLag(Duration.ofMillis(100));
	}

}

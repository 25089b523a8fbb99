package io.membership.spring.boot.autoconfigure.ownership;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.membership.MemberUri;
import io.membership.Ownership;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

/** Tests for {@link RoleYield}. */
class RoleYieldTests {

	private final Ownership ownership = mock();

	private final NodeCandidacy candidacy = new NodeCandidacy("job", mock(), this.ownership);

	/** The tasks that are due one period after a release. */
	private final List<Runnable> endsOfOffers = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "1, 0, true", "1, 1, false", "2, 1, true", "2, 2, false" })
	void instanceReturnsUnlessTheOthersMeetTheQuorum(int quorum, int others, boolean returns) {
		setOthers(others);
		RoleYield yielding = yielded(quorum);
		verify(this.ownership).withdraw();
		this.endsOfOffers.getFirst().run();
		verify(this.ownership, times(returns ? 1 : 0)).takePart();
		assertThat(yielding.hasYielded()).isNotEqualTo(returns);
	}

	@Test
	void instanceThatHasYieldedEarlierGetsTimeToReturnFirst() {
		setOthers(0);
		RoleYield yielding = yielded(1);
		yielding.returnIfNeeded(this.candidacy);
		setOthers(1);
		this.endsOfOffers.getFirst().run();
		verify(this.ownership, never()).takePart();

		setOthers(0);
		yielding.returnIfNeeded(this.candidacy);
		verify(this.ownership).takePart();
	}

	@Test
	void timerOfAnEarlierYieldEndsNoLaterOffer() {
		setOthers(0);
		RoleYield yielding = yielded(1);
		yielding.cancel();
		yielding.begin(this.candidacy);
		this.endsOfOffers.getFirst().run();
		verify(this.ownership, never()).takePart();
	}

	private RoleYield yielded(int quorum) {
		RoleYield yielding = new RoleYield(quorum);
		yielding.begin(this.candidacy);
		yielding.onReleased(this.candidacy, this.endsOfOffers::add);
		return yielding;
	}

	private void setOthers(int count) {
		given(this.ownership.owners(eq(Ownership.WHOLE), anyInt()))
			.willReturn(IntStream.rangeClosed(1, count).mapToObj((port) -> MemberUri.of("other", port)).toList());
	}

}

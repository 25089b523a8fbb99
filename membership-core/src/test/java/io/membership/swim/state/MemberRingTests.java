package io.membership.swim.state;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.membership.MemberUri;
import io.membership.swim.SwimTestData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link MemberRing} assigns probe targets in each period.
 */
class MemberRingTests {

	private static final long NOW = 1_700_000_000L;

	@ParameterizedTest
	@ValueSource(ints = { 2, 3, 5, 100 })
	void eachMemberIsProbedByExactlyOneOtherMember(int size) {
		MemberRing ring = ringOf(size);
		for (long period = NOW; period < NOW + 2L * size; period++) {
			Set<MemberUri> targets = new HashSet<>();
			for (MemberUri prober : uris(size)) {
				MemberUri target = ring.targetOf(prober, period);
				assertThat(target).isNotEqualTo(prober);
				targets.add(target);
			}
			assertThat(targets).hasSize(size);
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 5 })
	void proberThatSkipsPeriodsStillReachesAllMembers(int pause) {
		MemberRing ring = ringOf(11);
		assertThat(LongStream.range(0, 100).mapToObj((turn) -> ring.targetOf(uri(1), NOW + pause * turn)).distinct())
			.hasSize(10);
	}

	@Test
	void assignmentIsIndependentOfInsertionOrder() {
		MemberRing ring = new MemberRing();
		IntStream.iterate(20, (number) -> number > 0, (number) -> number - 1)
			.forEach((number) -> ring.add(uri(number)));
		ring.remove(uri(12));
		ring.remove(uri(12));
		ring.add(uri(12));
		MemberRing other = ringOf(20);
		assertThat(uris(20))
			.allSatisfy((prober) -> assertThat(ring.targetOf(prober, NOW)).isEqualTo(other.targetOf(prober, NOW)));
	}

	@Test
	void singleMemberProbesItself() {
		assertThat(ringOf(1).targetOf(uri(1), NOW)).isEqualTo(uri(1));
	}

	private static MemberRing ringOf(int size) {
		MemberRing ring = new MemberRing();
		uris(size).forEach(ring::add);
		return ring;
	}

	private static List<MemberUri> uris(int size) {
		return IntStream.rangeClosed(1, size).mapToObj(SwimTestData::uri).toList();
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.alive;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the options determine the time that a suspect has to refute.
 */
class SuspectTimeoutTests {

	private final ProtocolFixture context = Unwired.context(VirtualEnvironment.lonely(), () -> this.options, uri(1));

	private final MemberTable table = this.context.table();

	private MembershipOptions options = MembershipOptions.REFERENCE;

	@ParameterizedTest
	@CsvSource({ "0, 18000", "1, 18000", "2, 10500", "3, 6113", "4, 3000", "9, 3000" })
	void shrinksWithMoreSuspectingMembers(int accusers, int millis) {
		members(10);
		use(MembershipExtension.DYNAMIC_SUSPICION);
		assertThat(timeout(accusers, 0)).isCloseTo(Duration.ofMillis(millis), Duration.ofMillis(1));
	}

	@ParameterizedTest
	@CsvSource({ "1", "4" })
	void equalsTheOptionWithoutTheExtension(int accusers) {
		members(10);
		assertThat(timeout(accusers, 0)).isEqualTo(Duration.ofSeconds(3));
	}

	@ParameterizedTest
	@CsvSource({ "2, 3000", "3, 3000", "4, 18000", "5, 18000" })
	void isNotExtendedIfTooFewMembersCouldConfirm(int alive, int millis) {
		members(alive);
		use(MembershipExtension.DYNAMIC_SUSPICION);
		assertThat(timeout(1, 0)).isEqualTo(Duration.ofMillis(millis));
	}

	@Test
	void deadMembersCannotConfirm() {
		members(4);
		this.table.adopt(rumor(uri(2), MemberStatus.DEAD, 1), EVIDENCE);
		use(MembershipExtension.DYNAMIC_SUSPICION);
		assertThat(timeout(1, 0)).isEqualTo(Duration.ofSeconds(3));
	}

	@ParameterizedTest
	@CsvSource({ "1, 3000", "10, 3000", "20, 3903", "100, 6000", "1000, 9000" })
	void growsWithTheClusterIfScalingIsEnabled(int members, int millis) {
		members(members);
		this.options = this.options.toBuilder().suspicionScaling(true).build();
		assertThat(timeout(1, 0)).isCloseTo(Duration.ofMillis(millis), Duration.ofMillis(1));
	}

	@Test
	void maximumTimeoutAlsoScales() {
		members(100);
		this.options = this.options.toBuilder().suspicionScaling(true).build();
		use(MembershipExtension.DYNAMIC_SUSPICION);
		assertThat(timeout(1, 0)).isEqualTo(Duration.ofSeconds(36));
	}

	@ParameterizedTest
	@CsvSource({ "0, 3000", "1, 400", "2, 400" })
	void isShortIfASuspectingMemberWasRefused(int refused, int millis) {
		members(10);
		use(MembershipExtension.REFUSAL_PROBE);
		assertThat(timeout(2, refused)).isEqualTo(Duration.ofMillis(millis));
	}

	@Test
	void refusalIsIgnoredWithoutTheExtension() {
		members(10);
		assertThat(timeout(2, 2)).isEqualTo(Duration.ofSeconds(3));
	}

	@Test
	void refusalNeverLengthensTheTimeout() {
		members(10);
		use(MembershipExtension.REFUSAL_PROBE);
		this.options = this.options.toBuilder().refusedTimeout(Duration.ofSeconds(20)).build();
		assertThat(timeout(2, 2)).isEqualTo(Duration.ofSeconds(3));
	}

	private void use(MembershipExtension extension) {
		this.options = this.options.toBuilder().extensions(Set.of(extension)).build();
	}

	private void members(int count) {
		IntStream.rangeClosed(1, count).forEach((number) -> this.table.adopt(alive(number), EVIDENCE));
	}

	private Duration timeout(int accusers, int refused) {
		Suspicion suspicion = this.context.newSuspicion(uri(5000));
		suspicion.begin(Supplement.ofAccusers(uris(accusers), uris(refused)));
		return suspicion.timeout();
	}

	private static List<MemberUri> uris(int count) {
		return IntStream.rangeClosed(1, count).mapToObj(Samples::uri).toList();
	}

}

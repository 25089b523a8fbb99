package io.membership.swim.state;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.NoOpListeners;
import io.membership.swim.ProtocolFixture;
import io.membership.swim.SwimTestData;
import io.membership.swim.VirtualEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.alive;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.SwimTestData.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the options determine the time that a suspect has to refute.
 */
class SuspectTimeoutTests {

	private final ProtocolFixture context = NoOpListeners.fixture(VirtualEnvironment.isolated(), () -> this.options,
			uri(1));

	private final MemberTable table = this.context.table();

	private MembershipOptions options = MembershipOptions.REFERENCE;

	@ParameterizedTest
	@CsvSource({ "0, 18000", "1, 18000", "2, 10500", "3, 6113", "4, 3000", "9, 3000" })
	void shrinksWithMoreSuspectingMembers(int suspectingMembers, int millis) {
		members(10);
		enable(MembershipExtension.DYNAMIC_SUSPICION);
		assertThat(timeout(suspectingMembers, 0)).isCloseTo(Duration.ofMillis(millis), Duration.ofMillis(1));
	}

	@ParameterizedTest
	@CsvSource({ "1", "4" })
	void equalsTheOptionWithoutTheExtension(int suspectingMembers) {
		members(10);
		assertThat(timeout(suspectingMembers, 0)).isEqualTo(Duration.ofSeconds(3));
	}

	@ParameterizedTest
	@CsvSource({ "2, 3000", "3, 3000", "4, 18000", "5, 18000" })
	void isNotExtendedIfTooFewMembersCouldConfirm(int alive, int millis) {
		members(alive);
		enable(MembershipExtension.DYNAMIC_SUSPICION);
		assertThat(timeout(1, 0)).isEqualTo(Duration.ofMillis(millis));
	}

	@Test
	void deadMembersCannotConfirm() {
		members(4);
		this.table.apply(rumor(uri(2), MemberStatus.DEAD, 1), EVIDENCE);
		enable(MembershipExtension.DYNAMIC_SUSPICION);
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
		enable(MembershipExtension.DYNAMIC_SUSPICION);
		assertThat(timeout(1, 0)).isEqualTo(Duration.ofSeconds(36));
	}

	@ParameterizedTest
	@CsvSource({ "0, 3000", "1, 400", "2, 400" })
	void isShortIfASuspectingMemberWasRefused(int refused, int millis) {
		members(10);
		enable(MembershipExtension.REFUSAL_PROBE);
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
		enable(MembershipExtension.REFUSAL_PROBE);
		this.options = this.options.toBuilder().refusedTimeout(Duration.ofSeconds(20)).build();
		assertThat(timeout(2, 2)).isEqualTo(Duration.ofSeconds(3));
	}

	private void enable(MembershipExtension extension) {
		this.options = this.options.toBuilder().extensions(Set.of(extension)).build();
	}

	private void members(int count) {
		IntStream.rangeClosed(1, count).forEach((number) -> this.table.apply(alive(number), EVIDENCE));
	}

	private Duration timeout(int suspectingMembers, int refused) {
		Suspicion suspicion = this.context.newSuspicion(uri(5000));
		suspicion.start(RumorExtensionFields.ofSuspicion(uris(suspectingMembers), uris(refused)));
		return suspicion.timeout();
	}

	private static List<MemberUri> uris(int count) {
		return IntStream.rangeClosed(1, count).mapToObj(SwimTestData::uri).toList();
	}

}

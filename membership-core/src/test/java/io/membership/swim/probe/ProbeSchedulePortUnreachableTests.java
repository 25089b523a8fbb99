package io.membership.swim.probe;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.FailureDetectorFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.SwimTestData.EVIDENCE;
import static io.membership.swim.SwimTestData.rumor;
import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that {@link ProbeSchedule} rarely probes a dead member whose host answers with
 * ICMP port unreachable. The random seed is 1.
 */
class ProbeSchedulePortUnreachableTests {

	private static final int PROBES = 6000;

	/**
	 * The number of probes that a dead member gets during a test at the normal rate,
	 * which is every fifth probe.
	 */
	private static final int USUAL = 1000;

	private static final int RARE = 150;

	private final FailureDetectorFixture fixture = new FailureDetectorFixture();

	@BeforeEach
	void addMembers() {
		this.fixture.add(uri(2), uri(3));
	}

	@Test
	void aClosedPortOnAHostWithAliveMembersIsProbedRarely() {
		assertThat(probesOfDead(uri(2, 1), List.of(uri(3)))).isBetween(1L, (long) RARE);
	}

	@Test
	void aMemberThatDiedWithoutARefusalIsProbedAsUsual() {
		assertThat(probesOfDead(uri(2, 1), List.of())).isGreaterThan(USUAL);
	}

	@Test
	void aClosedPortOnAHostWithoutAliveMembersIsProbedAsUsual() {
		assertThat(probesOfDead(uri(4), List.of(uri(3)))).isGreaterThan(USUAL);
	}

	@Test
	void aClosedPortOnThisNodesHostIsProbedAsUsual() {
		assertThat(probesOfDead(uri(1, 1), List.of(uri(3)))).isGreaterThan(USUAL);
	}

	private long probesOfDead(MemberUri member, List<MemberUri> refused) {
		this.fixture.add(member);
		this.fixture.table.apply(
				rumor(member, MemberStatus.DEAD, 1).with(RumorExtensionFields.ofSuspicion(List.of(), refused)),
				EVIDENCE);
		this.fixture.advance(Duration.ofMinutes(5));
		ProbeSchedule schedule = this.fixture.context.newProbeSchedule();
		return Stream.generate(schedule::next).limit(PROBES).filter(member::equals).count();
	}

}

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
import io.membership.swim.FailureDetectorFixture;
import io.membership.swim.NoOpListeners;
import io.membership.swim.VirtualSwimCluster;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.membership.swim.VirtualSwimCluster.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when a {@link Suspicion} expires. This depends on the last ping to the suspect,
 * and on how many independent members have failed to reach the suspect.
 */
class SuspicionExpiryTests extends NoOpListeners {

	private static final MembershipOptions OPTIONS = MembershipOptions.REFERENCE.toBuilder()
		.extensions(Set.of(MembershipExtension.REFUSAL_PROBE))
		.build();

	private static final Duration UNTIL_PING = OPTIONS.suspectTimeout().minus(OPTIONS.ackTimeout());

	private static final Duration NANOSECOND = Duration.ofNanos(1);

	private static final MemberUri SUSPECT = uri(2);

	private static final List<MemberUri> ONE_HOST = IntStream.rangeClosed(1, 5)
		.mapToObj((index) -> uri(3, index))
		.toList();

	private final FailureDetectorFixture fixture = new FailureDetectorFixture(this);

	private boolean mayShorten = true;

	private int pings;

	private boolean expired;

	@BeforeEach
	void addMembers() {
		this.fixture.options = OPTIONS;
		this.fixture.add(SUSPECT, uri(4), uri(5));
		ONE_HOST.forEach(this.fixture::add);
	}

	@Test
	void theFinalPingIsSentOneAckTimeoutBeforeTheEnd() {
		suspect();
		this.fixture.advance(UNTIL_PING.minus(NANOSECOND));
		assertThat(this.pings).isZero();
		this.fixture.advance(NANOSECOND);
		assertThat(this.pings).isOne();
	}

	@Test
	void anUnansweredPingDoesNotShortenTheTimeout() {
		Suspicion suspicion = suspect();
		this.fixture.advance(UNTIL_PING);
		suspicion.onFinalPingUnanswered();
		this.fixture.advance(OPTIONS.ackTimeout().minus(NANOSECOND));
		assertThat(this.expired).isFalse();
		this.fixture.advance(NANOSECOND);
		assertThat(this.expired).isTrue();
	}

	@Test
	void theSuspicionWaitsForTheResultOfThePing() {
		Suspicion suspicion = suspect();
		this.fixture.advance(Duration.ofMinutes(1));
		assertThat(this.expired).isFalse();
		assertThat(this.pings).isOne();
		suspicion.onFinalPingUnanswered();
		assertThat(this.expired).isTrue();
	}

	@Test
	void aPingThatTheSuspicionDidNotRequestDoesNotCount() {
		Suspicion suspicion = suspect();
		suspicion.onFinalPingUnanswered();
		assertThat(suspicion.isFinalPingUnanswered()).isFalse();
	}

	@Test
	void aSignOfLifeCancelsAnUnansweredPing() {
		Suspicion suspicion = missFinalPing();
		suspicion.restartTimeout();
		assertThat(suspicion.isFinalPingUnanswered()).isFalse();
		this.fixture.advance(UNTIL_PING.minus(NANOSECOND));
		assertThat(this.pings).isOne();
		this.fixture.advance(NANOSECOND);
		assertThat(this.pings).isEqualTo(2);
	}

	@Test
	void aPauseOfThisNodeRequiresAnotherPing() {
		missFinalPing().extend(Duration.ofSeconds(1));
		this.fixture.advance(Duration.ofMinutes(1));
		assertThat(this.pings).isEqualTo(2);
		assertThat(this.expired).isFalse();
	}

	@Test
	void aNewIncarnationRequiresAnotherPing() {
		Suspicion suspicion = missFinalPing();
		this.fixture.set(SUSPECT, MemberStatus.SUSPECT, 2);
		assertThat(suspicion.isFinalPingUnanswered()).isFalse();
	}

	@Test
	void aSuspicionWithoutItsOwnTimerSendsThePingWhenItIsOver() {
		Suspicion suspicion = suspect();
		this.fixture.options = VirtualSwimCluster.MINIMAL_EXTENSIONS;
		suspicion.setTimer();
		this.fixture.advance(OPTIONS.suspectTimeout());
		assertThat(this.pings).isZero();
		suspicion.expire();
		assertThat(this.pings).isOne();
		assertThat(this.expired).isFalse();
	}

	@Test
	void withExtensionsOffNoPingIsSent() {
		this.fixture.options = MembershipOptions.REFERENCE;
		suspect().expire();
		assertThat(this.pings).isZero();
		assertThat(this.expired).isTrue();
	}

	@Test
	void refusalsOnOneHostKeepTheNormalTimeout() {
		assertThat(this.fixture.suspect(SUSPECT, ONE_HOST, ONE_HOST).timeout()).isEqualTo(OPTIONS.suspectTimeout());
	}

	@Test
	void aFullListOfRefusalsOnOneHostAdmitsOneMoreHost() {
		Suspicion suspicion = this.fixture.suspect(SUSPECT, List.of(), ONE_HOST);
		suspicion.confirm(RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(4), uri(5))));
		assertThat(suspicion.refused()).containsExactly(uri(3, 1), uri(3, 2), uri(4));
		assertThat(suspicion.timeout()).isEqualTo(OPTIONS.refusedTimeout());
	}

	@Test
	void fullListOfSuspectingMembersOnOneHostAdmitsOneMoreHost() {
		Suspicion suspicion = this.fixture.suspect(SUSPECT, ONE_HOST, List.of(uri(3, 1)));
		suspicion.confirm(RumorExtensionFields.ofSuspicion(List.of(uri(4), uri(5)), List.of()));
		assertThat(suspicion.suspectingMembers()).containsExactly(uri(3, 1), uri(3, 2), uri(3, 3), uri(3, 4), uri(4));
		assertThat(suspicion.timeout()).isEqualTo(OPTIONS.refusedTimeout());
	}

	@Test
	void aRepeatedRefusalIsNotAConfirmation() {
		Suspicion suspicion = this.fixture.suspect(SUSPECT, List.of(), List.of(uri(4)));
		assertThat(suspicion.confirm(RumorExtensionFields.ofSuspicion(List.of(), List.of(uri(4))))).isFalse();
	}

	@Test
	void aNodeThatDistrustsRefusalsKeepsTheNormalTimeout() {
		this.mayShorten = false;
		assertThat(this.fixture.suspect(SUSPECT, List.of(), List.of(uri(4), uri(5))).timeout())
			.isEqualTo(OPTIONS.suspectTimeout());
	}

	@Override
	public boolean mayShortenSuspicion(MemberUri suspect) {
		return this.mayShorten;
	}

	@Override
	public void onExpiring(MemberUri suspect) {
		this.pings++;
	}

	@Override
	public void onExpired(MemberUri suspect) {
		this.expired = true;
	}

	private Suspicion suspect() {
		return this.fixture.suspect(SUSPECT, List.of(uri(4)), List.of());
	}

	private Suspicion missFinalPing() {
		Suspicion suspicion = suspect();
		this.fixture.advance(UNTIL_PING);
		suspicion.onFinalPingUnanswered();
		assertThat(suspicion.isFinalPingUnanswered()).isTrue();
		return suspicion;
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Rumor;
import io.membership.test.ManualTime;

import static io.membership.swim.Samples.rumor;
import static io.membership.swim.Samples.uri;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how {@link Admission} probes a reaped member when a rumor claims that the member
 * is alive despite its tombstone.
 */
class AskingTheBuriedTests {

	private static final Duration A_MOMENT = MembershipOptions.REFERENCE.ackTimeout();

	private static final Duration PERIOD = MembershipOptions.REFERENCE.protocolPeriod();

	private static final MemberUri REPORTER = uri(1000);

	private final List<Rumor> told = new ArrayList<>();

	private final VirtualEnvironment environment = new VirtualEnvironment(new ManualTime(), new SplittableRandom(1),
			(to, message, datagram) -> {
				assertThat(to).isEqualTo(REPORTER);
				message.rumors().forEach((last) -> this.told.add(last.withTimeToLive(0)));
				return SendResult.SENT;
			});

	private final ProtocolFixture context = Unwired.context(this.environment, () -> MembershipOptions.REFERENCE,
			uri(1));

	private final Gone tombstones = this.context.table().gone();

	private final List<MemberUri> asked = new ArrayList<>();

	private ProbeResult result = new ProbeResult.NoResponse();

	private final Admission admission = Samples.admission(this.context, (uri, whenDone) -> {
		this.asked.add(uri);
		whenDone.accept(this.result);
	});

	@Test
	void memberReportedAliveIsProbedAfterTheAckTimeout() {
		claim(2);
		assertThat(this.asked).isEmpty();
		run(A_MOMENT);
		assertThat(this.asked).containsExactly(uri(2));
	}

	@Test
	void oneMemberIsProbedPerPeriod() {
		for (int number = 2; number < 7; number++) {
			claim(number);
		}
		run(A_MOMENT);
		for (int count = 1; count <= 5; count++) {
			assertThat(this.asked).hasSize(count);
			run(PERIOD);
		}
		assertThat(this.asked).containsExactlyInAnyOrder(uri(2), uri(3), uri(4), uri(5), uri(6));
	}

	@Test
	void probeOrderIsRandom() {
		for (int number = 2; number < 22; number++) {
			claim(number);
		}
		run(PERIOD.multipliedBy(20));
		assertThat(this.asked).hasSize(20).isNotEqualTo(this.asked.stream().sorted().toList());
		assertThat(this.asked.get(0)).isNotEqualTo(uri(2));
	}

	@Test
	void repeatedClaimCausesOnlyOneProbe() {
		claim(2);
		claim(2);
		run(PERIOD.multipliedBy(5));
		assertThat(this.asked).hasSize(1);
	}

	@Test
	void newClaimWaitsForTheNextPeriod() {
		claim(2);
		run(A_MOMENT);
		claim(2);
		run(PERIOD.minusMillis(1));
		assertThat(this.asked).hasSize(1);
		run(Duration.ofMillis(1));
		assertThat(this.asked).hasSize(2);
	}

	@Test
	void memberThatRejoinedIsNotProbed() {
		claim(2);
		this.tombstones.forget(uri(2));
		run(PERIOD);
		assertThat(this.asked).isEmpty();
	}

	@Test
	void probeQueueIsBounded() {
		for (int number = 2; number < 1000; number++) {
			claim(number);
		}
		run(PERIOD.multipliedBy(1000));
		assertThat(this.asked).hasSize(Admission.MOST_REFUSED);
	}

	@Test
	void reporterIsNotifiedIfTheProbeFails() {
		claim(2);
		run(PERIOD);
		assertThat(this.told).containsExactly(rumor(uri(2), MemberStatus.DEAD, 1));
	}

	@Test
	void reporterIsNotNotifiedIfTheProbeSucceeds() {
		this.result = new ProbeResult.Alive(A_MOMENT);
		claim(2);
		run(PERIOD);
		assertThat(this.told).isEmpty();
	}

	@Test
	void reporterIsNotNotifiedIfTheProbeCannotBeSent() {
		this.result = new ProbeResult.NotSent("the host name does not resolve");
		claim(2);
		run(PERIOD);
		assertThat(this.told).isEmpty();
	}

	@Test
	void stoppedNodeSendsNoProbes() {
		claim(2);
		this.context.clock().stop();
		run(PERIOD);
		assertThat(this.asked).isEmpty();
	}

	private void claim(int number) {
		this.tombstones.bury(rumor(uri(number), MemberStatus.DEAD, 1));
		this.admission.admits(Samples.alive(number), Evidence.reported(Cause.RUMOR, REPORTER));
	}

	private void run(Duration duration) {
		this.environment.time().advance(duration);
	}

}

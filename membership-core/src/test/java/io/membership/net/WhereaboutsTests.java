package io.membership.net;

import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Where somebody is sent to, at addresses that are called 1, 2 and so on here, by their
 * ports.
 */
class WhereaboutsTests {

	private final Whereabouts whereabouts = new Whereabouts();

	@Test
	void nobodyIsAnywhereAtFirst() {
		assertThat(this.whereabouts.home()).isNull();
		assertThat(asked()).isEmpty();
	}

	@Test
	void addressThatWasTriedWhileHomeAnsweredIsTriedAgainOnlyAfterSilence() {
		settle(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1, 2);
		answer(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1);
		this.whereabouts.recheck();
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1, 2);
	}

	@Test
	void ambiguousAckIsResolvedByAProbeOfHomeAlone() {
		this.whereabouts.told(at(2));
		found(1);
		assertThat(asked()).containsExactly(1, 2);
		assertThat(this.whereabouts.askHomeIfDue()).isNull();
		answer(3);
		assertThat(this.whereabouts.askHomeIfDue()).isEqualTo(at(1));
		answer(3);
		this.whereabouts.heard(at(3));
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void failingProbesOfHomeAloneBackOff() {
		settle(1);
		this.whereabouts.heard(at(2));
		Set<Integer> tests = new HashSet<>();
		for (int ack = 1; ack <= 100; ack++) {
			assertThat(asked()).containsExactly(1, 2);
			answer(2);
			if (this.whereabouts.askHomeIfDue() != null) {
				tests.add(ack);
			}
		}
		assertThat(tests).containsExactlyInAnyOrder(1, 4, 16, 64);
	}

	@Test
	void theFirstAddressOfANameIsUsedFirst() {
		found(1, 2, 3);
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void whoIsSilentIsTriedAtAllAddressesOfItsName() {
		found(1, 2, 3);
		this.whereabouts.recheck();
		found(1, 2, 3);
		assertThat(asked()).containsExactly(1, 2, 3);
		answer(3);
		assertThat(asked()).containsExactly(3);
	}

	@Test
	void ofVeryManyAddressesSomeHaveTheirTurnEachTime() {
		this.whereabouts.recheck();
		Set<Integer> all = new HashSet<>();
		for (int i = 0; i < 4; i++) {
			found(1, 2, 3, 4, 5, 6, 7, 8);
			List<Integer> asked = asked();
			assertThat(asked).hasSizeLessThanOrEqualTo(Whereabouts.MOST);
			all.addAll(asked);
		}
		assertThat(all).hasSize(8);
	}

	@Test
	void whoAnsweredIsExpectedThereWhereverItsNameLeads() {
		settle(1);
		this.whereabouts.recheck();
		found(2);
		assertThat(asked()).containsExactly(1, 2);
		answer(1);
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void whoNeverAnsweredIsExpectedWhereItsNameLeadsNow() {
		found(1);
		this.whereabouts.recheck();
		found(2);
		assertThat(asked()).containsExactly(2);
	}

	/** Else it would not hear the answers to its own questions. */
	@Test
	void whoSpeaksElsewhereIsSentToThereAsWell() {
		settle(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1, 2);
	}

	@Test
	void whoSpeaksElsewhereMovesWhenItsNameLeadsThere() {
		settle(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1, 2);
		answer(2);
		assertThat(asked()).containsExactly(1, 2);
		found(2);
		answer(2);
		assertThat(asked()).containsExactly(2);
	}

	@Test
	void whoeverSpeaksInTheNameOfSomebodyElseDoesNotTakeItsPlace() {
		settle(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1, 2);
		answer(2);
		assertThat(this.whereabouts.home()).isEqualTo(at(1));
		this.whereabouts.heard(at(1));
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void whatEachRumorRepeatsIsTriedOnceAndAgainAfterSilence() {
		settle(1);
		this.whereabouts.told(at(2));
		assertThat(asked()).containsExactly(1, 2);
		answer(1);

		this.whereabouts.told(at(2));
		assertThat(asked()).containsExactly(1);

		this.whereabouts.recheck();
		this.whereabouts.told(at(2));
		assertThat(asked()).containsExactly(1, 2);
	}

	@Test
	void whoIsSaidToBeAtHomeIsNotHeardThere() {
		settle(1);
		this.whereabouts.heard(at(2));
		this.whereabouts.told(at(1));
		assertThat(asked()).containsExactly(1, 2);
	}

	/** As a host does with several addresses, or behind a translation of addresses. */
	@Test
	void whoAnswersFromAnotherAddressIsWhereItWasAsked() {
		found(1);
		asked();
		answer(2);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1);
		this.whereabouts.recheck();
		found(1);
		answer(2);
		assertThat(this.whereabouts.isUncertain()).isFalse();
	}

	@Test
	void whoAnswersFromYetAnotherAddressIsStillWhereItWasAsked() {
		settle(1);
		asked();
		answer(2);
		assertThat(asked()).containsExactly(1);
		answer(3);
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void whoseNameLeadsNowhereIsWhereItSpeaks() {
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(2);
		answer(2);
		assertThat(this.whereabouts.isUncertain()).isFalse();
		assertThat(asked()).containsExactly(2);
	}

	/** What somebody says who was never asked is no reason to doubt its name. */
	@Test
	void whoNeverAnsweredIsWhereItsNameLeads() {
		found(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1);
	}

	private void settle(int port) {
		found(port);
		asked();
		answer(port);
	}

	private List<Integer> asked() {
		return this.whereabouts.ask().stream().map(InetSocketAddress::getPort).toList();
	}

	/** Takes in an answer, which is a datagram too. */
	private void answer(int port) {
		this.whereabouts.heard(at(port));
		this.whereabouts.answered(at(port));
	}

	private void found(Integer... ports) {
		this.whereabouts.found(Stream.of(ports).map(WhereaboutsTests::at).toList());
	}

	private static InetSocketAddress at(int port) {
		return InetSocketAddress.createUnresolved("host", port);
	}

}

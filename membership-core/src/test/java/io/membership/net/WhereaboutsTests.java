package io.membership.net;

import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Whereabouts}. Addresses are identified by their ports: 1, 2 and so on.
 */
class WhereaboutsTests {

	private final Whereabouts whereabouts = new Whereabouts();

	@Test
	void noAddressIsKnownInitially() {
		assertThat(this.whereabouts.home()).isNull();
		assertThat(asked()).isEmpty();
	}

	@Test
	void candidateTriedWhileThePrimaryRespondedIsRetriedOnlyAfterSilence() {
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
	void ambiguousAckIsResolvedByProbingOnlyThePrimary() {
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
	void failingProbesOfThePrimaryBackOff() {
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
	void unresponsiveMemberIsTriedAtAllAddressesOfItsName() {
		found(1, 2, 3);
		this.whereabouts.recheck();
		found(1, 2, 3);
		assertThat(asked()).containsExactly(1, 2, 3);
		answer(3);
		assertThat(asked()).containsExactly(3);
	}

	@Test
	void longDnsResultIsTriedInRotation() {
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
	void confirmedAddressIsKeptWhenDnsChanges() {
		settle(1);
		this.whereabouts.recheck();
		found(2);
		assertThat(asked()).containsExactly(1, 2);
		answer(1);
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void unconfirmedAddressFollowsDns() {
		found(1);
		this.whereabouts.recheck();
		found(2);
		assertThat(asked()).containsExactly(2);
	}

	/**
	 * Otherwise a member that has moved would not receive the ACKs for its own probes.
	 */
	@Test
	void newPacketSourceBecomesAnAdditionalDestination() {
		settle(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1, 2);
	}

	@Test
	void candidateBecomesPrimaryOnceDnsAndAnAckConfirmIt() {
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
	void forgedSourceDoesNotReplaceThePrimary() {
		settle(1);
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(1, 2);
		answer(2);
		assertThat(this.whereabouts.home()).isEqualTo(at(1));
		this.whereabouts.heard(at(1));
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void gossipedAddressIsTriedOnceAndAgainAfterSilence() {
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
	void rumorOfThePrimaryAddressDoesNotClearTheCandidate() {
		settle(1);
		this.whereabouts.heard(at(2));
		this.whereabouts.told(at(1));
		assertThat(asked()).containsExactly(1, 2);
	}

	/** This happens on a multihomed host or behind NAT. */
	@Test
	void ackFromAnotherAddressConfirmsTheProbedAddress() {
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
	void changingAckSourceKeepsThePrimary() {
		settle(1);
		asked();
		answer(2);
		assertThat(asked()).containsExactly(1);
		answer(3);
		assertThat(asked()).containsExactly(1);
	}

	@Test
	void packetSourceIsUsedIfTheNameDoesNotResolve() {
		this.whereabouts.heard(at(2));
		assertThat(asked()).containsExactly(2);
		answer(2);
		assertThat(this.whereabouts.isUncertain()).isFalse();
		assertThat(asked()).containsExactly(2);
	}

	/** A packet from a member that was never probed is no reason to doubt DNS. */
	@Test
	void unconfirmedMemberStaysAtItsDnsAddress() {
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

	/** Records an ACK, which also counts as a received packet. */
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

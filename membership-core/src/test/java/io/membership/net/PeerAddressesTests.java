package io.membership.net;

import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link PeerAddresses}. Addresses are identified by their ports: 1, 2 and so
 * on.
 */
class PeerAddressesTests {

	private final PeerAddresses addresses = new PeerAddresses();

	@Test
	void noAddressIsKnownInitially() {
		assertThat(this.addresses.primary()).isNull();
		assertThat(destinations()).isEmpty();
	}

	@Test
	void candidateTriedWhileThePrimaryRespondedIsRetriedOnlyAfterSilence() {
		confirm(1);
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1, 2);
		receiveAck(1);
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1);
		this.addresses.markUncertain();
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1, 2);
	}

	@Test
	void ambiguousAckIsResolvedByProbingOnlyThePrimary() {
		this.addresses.onGossipedAddress(at(2));
		resolveTo(1);
		assertThat(destinations()).containsExactly(1, 2);
		assertThat(this.addresses.startPrimaryTestIfDue()).isNull();
		receiveAck(3);
		assertThat(this.addresses.startPrimaryTestIfDue()).isEqualTo(at(1));
		receiveAck(3);
		this.addresses.onPacket(at(3));
		assertThat(destinations()).containsExactly(1);
	}

	@Test
	void failingProbesOfThePrimaryBackOff() {
		confirm(1);
		this.addresses.onPacket(at(2));
		Set<Integer> tests = new HashSet<>();
		for (int ack = 1; ack <= 100; ack++) {
			assertThat(destinations()).containsExactly(1, 2);
			receiveAck(2);
			if (this.addresses.startPrimaryTestIfDue() != null) {
				tests.add(ack);
			}
		}
		assertThat(tests).containsExactlyInAnyOrder(1, 4, 16, 64);
	}

	@Test
	void theFirstAddressOfANameIsUsedFirst() {
		resolveTo(1, 2, 3);
		assertThat(destinations()).containsExactly(1);
	}

	@Test
	void unresponsiveMemberIsTriedAtAllAddressesOfItsName() {
		resolveTo(1, 2, 3);
		this.addresses.markUncertain();
		resolveTo(1, 2, 3);
		assertThat(destinations()).containsExactly(1, 2, 3);
		receiveAck(3);
		assertThat(destinations()).containsExactly(3);
	}

	@Test
	void longDnsResultIsTriedInRotation() {
		this.addresses.markUncertain();
		Set<Integer> all = new HashSet<>();
		for (int i = 0; i < 4; i++) {
			resolveTo(1, 2, 3, 4, 5, 6, 7, 8);
			List<Integer> destinations = destinations();
			assertThat(destinations).hasSizeLessThanOrEqualTo(PeerAddresses.MAX_DESTINATIONS);
			all.addAll(destinations);
		}
		assertThat(all).hasSize(8);
	}

	@Test
	void confirmedAddressIsKeptWhenDnsChanges() {
		confirm(1);
		this.addresses.markUncertain();
		resolveTo(2);
		assertThat(destinations()).containsExactly(1, 2);
		receiveAck(1);
		assertThat(destinations()).containsExactly(1);
	}

	@Test
	void unconfirmedAddressFollowsDns() {
		resolveTo(1);
		this.addresses.markUncertain();
		resolveTo(2);
		assertThat(destinations()).containsExactly(2);
	}

	/**
	 * If messages went only to the old address, a member that has moved would never
	 * receive the ACKs for its probes.
	 */
	@Test
	void newPacketSourceBecomesAnAdditionalDestination() {
		confirm(1);
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1, 2);
	}

	@Test
	void candidateBecomesPrimaryOnceDnsAndAnAckConfirmIt() {
		confirm(1);
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1, 2);
		receiveAck(2);
		assertThat(destinations()).containsExactly(1, 2);
		resolveTo(2);
		receiveAck(2);
		assertThat(destinations()).containsExactly(2);
	}

	@Test
	void forgedSourceDoesNotReplaceThePrimary() {
		confirm(1);
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1, 2);
		receiveAck(2);
		assertThat(this.addresses.primary()).isEqualTo(at(1));
		this.addresses.onPacket(at(1));
		assertThat(destinations()).containsExactly(1);
	}

	@Test
	void gossipedAddressIsTriedOnceAndAgainAfterSilence() {
		confirm(1);
		this.addresses.onGossipedAddress(at(2));
		assertThat(destinations()).containsExactly(1, 2);
		receiveAck(1);

		this.addresses.onGossipedAddress(at(2));
		assertThat(destinations()).containsExactly(1);

		this.addresses.markUncertain();
		this.addresses.onGossipedAddress(at(2));
		assertThat(destinations()).containsExactly(1, 2);
	}

	@Test
	void rumorOfThePrimaryAddressDoesNotClearTheCandidate() {
		confirm(1);
		this.addresses.onPacket(at(2));
		this.addresses.onGossipedAddress(at(1));
		assertThat(destinations()).containsExactly(1, 2);
	}

	/**
	 * A member may send from an address other than the one it receives on, for example if
	 * it has several interfaces or is behind NAT.
	 */
	@Test
	void ackFromAnotherAddressConfirmsTheProbedAddress() {
		resolveTo(1);
		destinations();
		receiveAck(2);
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1);
		this.addresses.markUncertain();
		resolveTo(1);
		receiveAck(2);
		assertThat(this.addresses.isUncertain()).isFalse();
	}

	@Test
	void changingAckSourceKeepsThePrimary() {
		confirm(1);
		destinations();
		receiveAck(2);
		assertThat(destinations()).containsExactly(1);
		receiveAck(3);
		assertThat(destinations()).containsExactly(1);
	}

	@Test
	void packetSourceIsUsedIfTheNameDoesNotResolve() {
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(2);
		receiveAck(2);
		assertThat(this.addresses.isUncertain()).isFalse();
		assertThat(destinations()).containsExactly(2);
	}

	/**
	 * Until this node has probed a member, it trusts DNS and ignores the source addresses
	 * of the member's packets.
	 */
	@Test
	void unconfirmedMemberStaysAtItsDnsAddress() {
		resolveTo(1);
		this.addresses.onPacket(at(2));
		assertThat(destinations()).containsExactly(1);
	}

	private void confirm(int port) {
		resolveTo(port);
		destinations();
		receiveAck(port);
	}

	private List<Integer> destinations() {
		return this.addresses.nextDestinations().stream().map(InetSocketAddress::getPort).toList();
	}

	/** Records an ACK, which also counts as a received packet. */
	private void receiveAck(int port) {
		this.addresses.onPacket(at(port));
		this.addresses.onAck(at(port));
	}

	private void resolveTo(Integer... ports) {
		this.addresses.onResolved(Stream.of(ports).map(PeerAddressesTests::at).toList());
	}

	private static InetSocketAddress at(int port) {
		return InetSocketAddress.createUnresolved("host", port);
	}

}

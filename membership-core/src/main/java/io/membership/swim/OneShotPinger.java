package io.membership.swim;

import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.ProbeResult;

/**
 * Sends single pings that are not part of failure detection, so a missing ACK starts no
 * suspicion. These pings contact seeds, validate addresses, and check a member for the
 * application.
 */
final class OneShotPinger {

	/** The result of a ping that was requested while the protocol was not running. */
	static final ProbeResult NOT_RUNNING = new ProbeResult.NotSent("this node is not running");

	private final AddressResolver resolver;

	private final MemberTable table;

	private final AddressValidation addresses;

	private final RunState runState;

	private final Probes probes;

	private final Messenger messenger;

	OneShotPinger(AddressResolver resolver, MemberTable table, AddressValidation addresses, RunState runState,
			Probes probes, Messenger messenger) {
		this.resolver = resolver;
		this.table = table;
		this.addresses = addresses;
		this.runState = runState;
		this.probes = probes;
		this.messenger = messenger;
	}

	/** Pings an address, and passes the result to the callback within the ack timeout. */
	void ping(MemberUri uri, Consumer<ProbeResult> callback) {
		if (!this.runState.enter()) {
			callback.accept(NOT_RUNNING);
			return;
		}
		this.probes.create(Probe.Reason.WISH, uri, (probe, result) -> callback.accept(result)).begin();
	}

	/**
	 * Pings an address that the application supplied, which therefore needs no
	 * validation.
	 */
	void pingTrusted(MemberUri uri, Consumer<ProbeResult> callback) {
		this.runState.enter();
		this.addresses.trust(uri);
		ping(uri, callback);
	}

	/** Pings an address and ignores the result. */
	void contact(MemberUri uri) {
		ping(uri, (result) -> {
		});
	}

	/** Pings an address that the application supplied, and ignores the result. */
	void contactTrusted(MemberUri uri) {
		pingTrusted(uri, (result) -> {
		});
	}

	/**
	 * Pings a member, which has one protocol period to answer.
	 * @param via the member itself, or another member that forwards the ping
	 * @param onAnswered runs if the member answers
	 */
	void pingVia(MemberUri uri, MemberUri via, Runnable onAnswered) {
		if (this.runState.enter()) {
			this.probes.create(Probe.Reason.CALL, uri, (probe, result) -> {
				if (result instanceof ProbeResult.Alive) {
					onAnswered.run();
				}
			}).through(via).begin();
		}
	}

	/** Sends the smallest possible ping, whose answer validates the address. */
	void validate(MemberUri address) {
		this.probes.create(Probe.Reason.VALIDATION, address, (probe, result) -> {
		}).begin();
	}

	/**
	 * Broadcasts a ping on every local network. The ping names this node as its target,
	 * so each recipient forwards it back, and this node learns of the recipient.
	 * @return the number of networks to which the ping was sent
	 */
	int broadcast(int port) {
		if (!this.runState.enter()) {
			return 0;
		}
		int networks = 0;
		for (MemberUri address : this.resolver.broadcastAddresses(port)) {
			this.addresses.trust(address);
			if (this.messenger.ping(address, this.probes.stamp(this.table.selfUri())) == SendResult.SENT) {
				networks++;
			}
		}
		return networks;
	}

}

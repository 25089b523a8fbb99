package io.membership.reference;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.membership.DropReason;
import io.membership.MembershipObserver;

/**
 * Checks that a node never sends a packet above the maximum size, as Tarantool's test
 * harness does. Also records packets dropped as too large, which would hide the same bug,
 * and unexpected errors.
 */
final class PacketSizeChecker implements MembershipObserver {

	private final int maxPacketSize;

	private final List<String> violations = Collections.synchronizedList(new ArrayList<>());

	private volatile int largest;

	private final Map<DropReason, Integer> dropped = Collections.synchronizedMap(new EnumMap<>(DropReason.class));

	PacketSizeChecker(int maxPacketSize) {
		this.maxPacketSize = maxPacketSize;
	}

	@Override
	public void sent(MessageType type, int bytes) {
		// Only the protocol thread writes this field
		this.largest = Math.max(this.largest, bytes);
		if (bytes > this.maxPacketSize) {
			this.violations.add("sent " + type + " of " + bytes + " bytes");
		}
	}

	@Override
	public void receivedBytes(int bytes) {
		if (bytes > this.maxPacketSize) {
			this.violations.add("received " + bytes + " bytes");
		}
	}

	@Override
	public void dropped(DropReason reason) {
		this.dropped.merge(reason, 1, Integer::sum);
		if (reason == DropReason.TOO_LARGE) {
			this.violations.add("withheld a datagram as too large");
		}
	}

	@Override
	public void listenerFailed() {
		this.violations.add("a listener failed");
	}

	@Override
	public void protocolFailed() {
		this.violations.add("the protocol failed");
	}

	List<String> violations() {
		synchronized (this.violations) {
			return List.copyOf(this.violations);
		}
	}

	/** Returns the size of the largest sent packet in bytes. */
	int largest() {
		return this.largest;
	}

	/** Returns how many packets or rumors were dropped for the given reason. */
	int count(DropReason reason) {
		return this.dropped.getOrDefault(reason, 0);
	}

}

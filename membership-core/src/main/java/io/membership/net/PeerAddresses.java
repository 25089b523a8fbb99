package io.membership.net;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The known addresses of one member whose URI has a host name. The primary address is the
 * first DNS result, and later the address that sent an ACK. The primary address becomes
 * uncertain when the member stops responding or is reported at another address. Messages
 * are then sent to all candidate addresses too, until an ACK arrives. Not thread-safe.
 * <p>
 * Any sender can forge a member's URI, so a candidate never replaces the primary address
 * by itself. That takes an ACK from an address that the name resolves to. A forger
 * therefore only receives copies of the member's messages until the real member responds.
 * <p>
 * Several addresses may lead to the same process, so two rules end the duplication. A
 * candidate that was tried while the primary address responded is an alias, and is not
 * tried again until the member stops responding. If an ACK does not show which address
 * worked, a later probe goes to the primary address alone.
 */
final class PeerAddresses {

	/** The maximum number of addresses that one message is sent to. */
	static final int MAX_DESTINATIONS = 4;

	private @Nullable InetSocketAddress primary;

	/**
	 * The source address of the member's ACKs, if it differs from the primary address.
	 */
	private @Nullable InetSocketAddress replySource;

	/** The latest candidate address, from a packet or a rumor. */
	private @Nullable InetSocketAddress candidate;

	/** The candidate that was last sent to, until an ACK arrives. */
	private @Nullable InetSocketAddress triedCandidate;

	/** A candidate that was not needed, because the primary address responded. */
	private @Nullable InetSocketAddress alias;

	/** The number of consecutive ACKs that did not show which address worked. */
	private int ambiguousAcks;

	private boolean isPrimaryTestDue;

	/** The address from the latest rumor. */
	private @Nullable InetSocketAddress gossipedAddress;

	/** The latest DNS result, kept while the primary address is uncertain. */
	private List<InetSocketAddress> resolved = List.of();

	/** The offset by which the next long DNS result is rotated. */
	private int rotation;

	private boolean isConfirmed;

	private boolean isUnresponsive;

	/** Whether the last message went to a single address. */
	private boolean sentToSingleAddress;

	/** Returns the most likely address, or {@code null} if none is known. */
	@Nullable InetSocketAddress primary() {
		return this.primary;
	}

	/**
	 * Returns the destinations of the next message and records the attempt. The list is
	 * empty while no address is known.
	 */
	List<InetSocketAddress> nextDestinations() {
		List<InetSocketAddress> all = addresses();
		this.sentToSingleAddress = all.size() == 1;
		if (this.candidate != null) {
			this.triedCandidate = this.candidate;
		}
		return all;
	}

	/**
	 * Returns the primary address if the next probe should test it alone, otherwise
	 * {@code null}.
	 */
	@Nullable InetSocketAddress primaryIfTestDue() {
		if (!this.isPrimaryTestDue || this.primary == null) {
			return null;
		}
		this.isPrimaryTestDue = false;
		this.sentToSingleAddress = true;
		return this.primary;
	}

	private List<InetSocketAddress> addresses() {
		if (this.primary != null && !isUncertain()) {
			return List.of(this.primary);
		}
		return Stream.concat(Stream.of(this.primary, this.candidate), this.resolved.stream())
			.filter(Objects::nonNull)
			.distinct()
			.limit(MAX_DESTINATIONS)
			.toList();
	}

	/**
	 * Returns whether the primary address is in doubt, so that the name should be
	 * resolved again.
	 */
	boolean isUncertain() {
		return this.isUnresponsive || this.candidate != null;
	}

	/** Records a DNS result, which must not be empty. */
	void onResolved(List<InetSocketAddress> addresses) {
		if (this.primary == null || (!this.isConfirmed && !addresses.contains(this.primary))) {
			this.primary = addresses.get(0);
		}
		this.resolved = isUncertain() ? rotate(addresses) : List.of();
	}

	/** Rotates a long DNS result, so that every address is tried eventually. */
	private List<InetSocketAddress> rotate(List<InetSocketAddress> addresses) {
		if (addresses.size() <= MAX_DESTINATIONS) {
			return addresses;
		}
		List<InetSocketAddress> rotated = new ArrayList<>(addresses);
		Collections.rotate(rotated, -this.rotation);
		this.rotation = (this.rotation + MAX_DESTINATIONS - 1) % addresses.size();
		return rotated;
	}

	/** Records that the member does not respond or may have moved. */
	void markUncertain() {
		this.isUnresponsive = true;
		this.isPrimaryTestDue = false;
		this.alias = null;
	}

	/**
	 * Records the source of a packet that claims to come from the member. The claim may
	 * be forged.
	 */
	void onPacket(InetSocketAddress from) {
		if (from.equals(this.primary) || from.equals(this.replySource)) {
			this.candidate = null;
		}
		else {
			addCandidate(from);
		}
	}

	/**
	 * Records the address from a rumor, which may be forged. Every rumor repeats the
	 * address, so it is tried only once unless the member stops responding.
	 */
	void onGossipedAddress(InetSocketAddress address) {
		if (this.isUnresponsive || !address.equals(this.gossipedAddress)) {
			addCandidate(address);
			this.gossipedAddress = address.equals(this.candidate) ? address : null;
		}
	}

	private void addCandidate(InetSocketAddress address) {
		boolean isNew = !address.equals(this.primary) && !address.equals(this.replySource)
				&& !address.equals(this.alias);
		if (isNew && (this.isConfirmed || this.isUnresponsive || this.primary == null)) {
			this.candidate = address;
		}
	}

	/** Records the source of an ACK for the last message. */
	void onAck(InetSocketAddress from) {
		if (from.equals(this.primary) || this.resolved.contains(from)) {
			confirm(from, null);
		}
		else if (from.equals(this.replySource) || this.sentToSingleAddress) {
			confirm((this.primary != null) ? this.primary : from, from);
		}
		else {
			// The test probe is lost if the member has moved, so only ACKs 1, 4, 16 ...
			// start a test
			this.ambiguousAcks++;
			this.isPrimaryTestDue |= Integer.bitCount(this.ambiguousAcks) == 1
					&& Integer.numberOfTrailingZeros(this.ambiguousAcks) % 2 == 0;
		}
	}

	private void confirm(InetSocketAddress address, @Nullable InetSocketAddress from) {
		if (!address.equals(this.primary)) {
			this.alias = null;
		}
		else if (this.triedCandidate != null) {
			this.alias = this.triedCandidate;
		}
		this.triedCandidate = null;
		this.ambiguousAcks = 0;
		this.isPrimaryTestDue = false;
		this.primary = address;
		this.replySource = address.equals(from) ? null : from;
		this.candidate = null;
		this.resolved = List.of();
		this.isConfirmed = true;
		this.isUnresponsive = false;
	}

}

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
final class Whereabouts {

	/** The maximum number of addresses that one message is sent to. */
	static final int MOST = 4;

	private @Nullable InetSocketAddress home;

	/**
	 * The source address of the member's ACKs, if it differs from the primary address.
	 */
	private @Nullable InetSocketAddress voice;

	/** The latest candidate address, from a packet or a rumor. */
	private @Nullable InetSocketAddress elsewhere;

	/** The candidate that was last sent to, until an ACK arrives. */
	private @Nullable InetSocketAddress tried;

	/** A candidate that was not needed, because the primary address responded. */
	private @Nullable InetSocketAddress alias;

	/** The number of consecutive ACKs that did not show which address worked. */
	private int ambiguousAcks;

	private boolean isHomeTestDue;

	/** The address from the latest rumor. */
	private @Nullable InetSocketAddress said;

	/** The latest DNS result, kept while the primary address is uncertain. */
	private List<InetSocketAddress> named = List.of();

	/** The offset by which the next long DNS result is rotated. */
	private int turn;

	private boolean isProven;

	private boolean isSilent;

	/** Whether the last message went to a single address. */
	private boolean isAskedOnce;

	/** Returns the most likely address, or {@code null} if none is known. */
	@Nullable InetSocketAddress home() {
		return this.home;
	}

	/**
	 * Returns the destinations of the next message and records the attempt. The list is
	 * empty while no address is known.
	 */
	List<InetSocketAddress> ask() {
		List<InetSocketAddress> all = addresses();
		this.isAskedOnce = all.size() == 1;
		if (this.elsewhere != null) {
			this.tried = this.elsewhere;
		}
		return all;
	}

	/**
	 * Returns the primary address if the next probe should test it alone, otherwise
	 * {@code null}.
	 */
	@Nullable InetSocketAddress askHomeIfDue() {
		if (!this.isHomeTestDue || this.home == null) {
			return null;
		}
		this.isHomeTestDue = false;
		this.isAskedOnce = true;
		return this.home;
	}

	private List<InetSocketAddress> addresses() {
		if (this.home != null && !isUncertain()) {
			return List.of(this.home);
		}
		return Stream.concat(Stream.of(this.home, this.elsewhere), this.named.stream())
			.filter(Objects::nonNull)
			.distinct()
			.limit(MOST)
			.toList();
	}

	/**
	 * Returns whether the primary address is in doubt, so that the name should be
	 * resolved again.
	 */
	boolean isUncertain() {
		return this.isSilent || this.elsewhere != null;
	}

	/** Records a DNS result, which must not be empty. */
	void found(List<InetSocketAddress> addresses) {
		if (this.home == null || (!this.isProven && !addresses.contains(this.home))) {
			this.home = addresses.get(0);
		}
		this.named = isUncertain() ? inTurn(addresses) : List.of();
	}

	/** Rotates a long DNS result, so that every address is tried eventually. */
	private List<InetSocketAddress> inTurn(List<InetSocketAddress> addresses) {
		if (addresses.size() <= MOST) {
			return addresses;
		}
		List<InetSocketAddress> rotated = new ArrayList<>(addresses);
		Collections.rotate(rotated, -this.turn);
		this.turn = (this.turn + MOST - 1) % addresses.size();
		return rotated;
	}

	/** Records that the member does not respond or may have moved. */
	void recheck() {
		this.isSilent = true;
		this.isHomeTestDue = false;
		this.alias = null;
	}

	/**
	 * Records the source of a packet that claims to come from the member. The claim may
	 * be forged.
	 */
	void heard(InetSocketAddress from) {
		if (from.equals(this.home) || from.equals(this.voice)) {
			this.elsewhere = null;
		}
		else {
			suggest(from);
		}
	}

	/**
	 * Records the address from a rumor, which may be forged. Every rumor repeats the
	 * address, so it is tried only once unless the member stops responding.
	 */
	void told(InetSocketAddress address) {
		if (this.isSilent || !address.equals(this.said)) {
			suggest(address);
			this.said = address.equals(this.elsewhere) ? address : null;
		}
	}

	private void suggest(InetSocketAddress address) {
		boolean isNews = !address.equals(this.home) && !address.equals(this.voice) && !address.equals(this.alias);
		if (isNews && (this.isProven || this.isSilent || this.home == null)) {
			this.elsewhere = address;
		}
	}

	/** Records the source of an ACK for the last message. */
	void answered(InetSocketAddress from) {
		if (from.equals(this.home) || this.named.contains(from)) {
			settle(from, null);
		}
		else if (from.equals(this.voice) || this.isAskedOnce) {
			settle((this.home != null) ? this.home : from, from);
		}
		else {
			// The test probe is lost if the member has moved, so only ACKs 1, 4, 16 ...
			// start a test
			this.ambiguousAcks++;
			this.isHomeTestDue |= Integer.bitCount(this.ambiguousAcks) == 1
					&& Integer.numberOfTrailingZeros(this.ambiguousAcks) % 2 == 0;
		}
	}

	private void settle(InetSocketAddress address, @Nullable InetSocketAddress from) {
		if (!address.equals(this.home)) {
			this.alias = null;
		}
		else if (this.tried != null) {
			this.alias = this.tried;
		}
		this.tried = null;
		this.ambiguousAcks = 0;
		this.isHomeTestDue = false;
		this.home = address;
		this.voice = address.equals(from) ? null : from;
		this.elsewhere = null;
		this.named = List.of();
		this.isProven = true;
		this.isSilent = false;
	}

}

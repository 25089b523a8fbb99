package io.membership.net;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * Where somebody is who is called by a name: at home, which is where the name led at
 * first, and later where an answer came from. When it is uncertain whether that is still
 * true, because nobody answers or somebody speaks in that name elsewhere, what is sent
 * goes to all addresses that are suggested as well, until there is an answer.
 * <p>
 * A suggestion never takes the place of a home: anybody can send a datagram in the name
 * of somebody else. Only an answer from there does that, and only where the name itself
 * leads. So whoever lies about somebody gets a copy of what is meant for that one, until
 * it speaks. To be used on one thread.
 * <p>
 * Several addresses may lead to the same process, so two rules end the duplication. An
 * address that was tried while home answered is an alias, and is not tried again until
 * the member is silent. If an ACK does not show which address worked, a later probe goes
 * to home alone.
 */
final class Whereabouts {

	/** To so many addresses the same is sent. */
	static final int MOST = 4;

	private @Nullable InetSocketAddress home;

	/** From where somebody answers who was asked at home, if that is another address. */
	private @Nullable InetSocketAddress voice;

	/** Where it was heard last, or is said to be, if it is not at home. */
	private @Nullable InetSocketAddress elsewhere;

	/** The suggested address that was last sent to, until an ACK arrives. */
	private @Nullable InetSocketAddress tried;

	/** A suggested address that was not needed, because home answered. */
	private @Nullable InetSocketAddress alias;

	/** The number of consecutive ACKs that did not show which address worked. */
	private int ambiguousAcks;

	private boolean isHomeTestDue;

	/** Where it was last said to be. */
	private @Nullable InetSocketAddress said;

	/** Where the name leads, as long as that is uncertain. */
	private List<InetSocketAddress> named = List.of();

	/** Which one of these comes first the next time. */
	private int turn;

	private boolean isProven;

	private boolean isSilent;

	/** Whether the last question went to a single address. */
	private boolean isAskedOnce;

	/** Returns the one address that is most likely, {@code null} if there is none. */
	@Nullable InetSocketAddress home() {
		return this.home;
	}

	/** Returns to where to send now, nothing as long as that is unknown. */
	List<InetSocketAddress> ask() {
		List<InetSocketAddress> all = addresses();
		this.isAskedOnce = all.size() == 1;
		if (this.elsewhere != null) {
			this.tried = this.elsewhere;
		}
		return all;
	}

	/** Returns home if the next probe should test it alone, otherwise {@code null}. */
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

	/** Whether it is worth while to look the name up again. */
	boolean isUncertain() {
		return this.isSilent || this.elsewhere != null;
	}

	/** Takes in where the name leads, at least one address. */
	void found(List<InetSocketAddress> addresses) {
		if (this.home == null || (!this.isProven && !addresses.contains(this.home))) {
			this.home = addresses.get(0);
		}
		this.named = isUncertain() ? inTurn(addresses) : List.of();
	}

	/** Of very many addresses others come first each time. */
	private List<InetSocketAddress> inTurn(List<InetSocketAddress> addresses) {
		if (addresses.size() <= MOST) {
			return addresses;
		}
		List<InetSocketAddress> rotated = new ArrayList<>(addresses);
		Collections.rotate(rotated, -this.turn);
		this.turn = (this.turn + MOST - 1) % addresses.size();
		return rotated;
	}

	/** Takes in that somebody does not answer, or may have moved. */
	void recheck() {
		this.isSilent = true;
		this.isHomeTestDue = false;
		this.alias = null;
	}

	/** Takes in that a datagram came in this name, which proves nothing. */
	void heard(InetSocketAddress from) {
		if (from.equals(this.home) || from.equals(this.voice)) {
			this.elsewhere = null;
		}
		else {
			suggest(from);
		}
	}

	/**
	 * Takes in where somebody says that this one is, which proves nothing, either. Each
	 * rumor repeats that, so it is tried once, and again only if the member is silent.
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

	/** Takes in an answer to the last question. */
	void answered(InetSocketAddress from) {
		if (from.equals(this.home) || this.named.contains(from)) {
			settle(from, null);
		}
		else if (from.equals(this.voice) || this.isAskedOnce) {
			settle((this.home != null) ? this.home : from, from);
		}
		else {
			// A test fails if the member has moved, so only ACKs 1, 4, 16 ... start one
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

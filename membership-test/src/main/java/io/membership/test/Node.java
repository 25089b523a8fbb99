package io.membership.test;

import java.time.Duration;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipOptions;
import org.jspecify.annotations.Nullable;

/** One process of a {@link NodeMesh}. */
final class Node {

	private final VirtualHost host;

	private final String address;

	private final @Nullable String name;

	private final Membership membership;

	private Duration started = Duration.ZERO;

	Node(VirtualHost host, String address, @Nullable String name, Membership membership) {
		this.host = host;
		this.address = address;
		this.name = name;
		this.membership = membership;
	}

	void start(Duration now) {
		this.started = now;
		this.membership.start();
	}

	/** Returns when it was last started, by the time of the network. */
	Duration started() {
		return this.started;
	}

	VirtualHost host() {
		return this.host;
	}

	String address() {
		return this.address;
	}

	@Nullable String name() {
		return this.name;
	}

	Membership membership() {
		return this.membership;
	}

	MemberUri uri() {
		return this.membership.myself().uri();
	}

	MembershipOptions options() {
		return this.membership.options();
	}

	/** Whether another one has some status for this one. */
	boolean sees(Node other, MemberStatus status) {
		return this.membership.member(other.uri()).filter((member) -> member.status() == status).isPresent();
	}

	@Override
	public String toString() {
		return uri().toString();
	}

}

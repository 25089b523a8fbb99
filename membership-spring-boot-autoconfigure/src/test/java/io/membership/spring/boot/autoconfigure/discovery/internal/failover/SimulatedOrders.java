package io.membership.spring.boot.autoconfigure.discovery.internal.failover;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.discovery.TestServiceInstances;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceIndex;

import org.springframework.cloud.client.ServiceInstance;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * The service {@code orders} as one caller sees it, in virtual time. Its instances are
 * named by their hosts {@code a} and {@code b}.
 */
final class SimulatedOrders {

	final FailoverRule rule;

	/** The hosts whose port accepts no connection. */
	final Set<String> unreachable = new HashSet<>();

	/** The host of each port check. */
	final List<String> checked = new ArrayList<>();

	private final ServiceIndex index = new ServiceIndex();

	private final Map<MemberUri, Member> members = new HashMap<>();

	private long nanos;

	SimulatedOrders() {
		Membership membership = mock();
		given(membership.member(any(MemberUri.class)))
			.willAnswer((call) -> Optional.ofNullable(this.members.get(call.<MemberUri>getArgument(0))));
		this.rule = new FailoverRule(membership, this.index, TestServiceInstances::memberOf, (address) -> {
			this.checked.add(address.host());
			return this.unreachable.contains(address.host());
		}, () -> this.nanos);
		setStatus("a", MemberStatus.ALIVE);
		setStatus("b", MemberStatus.ALIVE);
	}

	static ServiceInstance instance(String host) {
		return TestServiceInstances.instance(host + ":1", Map.of("s", "orders", "p", 80));
	}

	void setStatus(String host, MemberStatus status) {
		MemberUri uri = MemberUri.parse(host + ":1");
		this.members.put(uri, new Member(uri, status, 1, Map.of(), Instant.EPOCH, null, null, null));
		this.index.update(uri, (status == MemberStatus.ALIVE) ? instance(host) : null);
	}

	void lose(String host) {
		setStatus(host, MemberStatus.DEAD);
		this.unreachable.add(host);
	}

	void pass(Duration time) {
		this.nanos += time.toNanos();
	}

}

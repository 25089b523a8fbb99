package io.membership.spring.boot.autoconfigure.discovery.internal.retry;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.discovery.TestServiceInstances;
import io.membership.spring.boot.autoconfigure.discovery.internal.index.ServiceIndex;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultRequest;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;

import static org.mockito.ArgumentMatchers.anyString;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * The service {@code orders} as one caller sees it, in virtual time. An instance is named
 * by its host, and listens on port 80.
 */
final class SimulatedService {

	final ServiceIndex index = new ServiceIndex();

	final Membership membership = mock(Membership.class);

	/** The service ID of each withheld retry. */
	final List<String> withheld = new ArrayList<>();

	final RetryRule rule = new RetryRule(this.membership, this.index, () -> this.nanos, this.withheld::add);

	private final Map<String, Member> members = new HashMap<>();

	private long nanos;

	SimulatedService(String... hosts) {
		given(this.membership.member(anyString()))
			.willAnswer((call) -> Optional.ofNullable(this.members.get(call.<String>getArgument(0))));
		List.of(hosts).forEach(this::add);
	}

	static ServiceInstance instance(String host) {
		return TestServiceInstances.instance(host + ":1", Map.of("s", "orders", "p", 80));
	}

	void add(String host) {
		this.index.update(uri(host), instance(host));
		setStatus(host, MemberStatus.ALIVE);
	}

	/** Discovery removes an instance that is suspect, dead or withdrawn. */
	void remove(String host) {
		this.index.update(uri(host), null);
	}

	void setStatus(String host, MemberStatus status) {
		this.members.put(host + ":1", member(host, status));
	}

	void answerOnlyIndirectProbes(String host) {
		this.members.put(host + ":1", member(host, MemberStatus.ALIVE).withVia(uri("z")));
	}

	void choose(String host) {
		new InstanceChoiceRecorder(this.rule).onStartRequest(new DefaultRequest<>(),
				new DefaultResponse(instance(host)));
	}

	void pass(Duration time) {
		this.nanos += time.toNanos();
	}

	private static Member member(String host, MemberStatus status) {
		return new Member(uri(host), status, 1, Map.of(), Instant.EPOCH, null, null, null);
	}

	private static MemberUri uri(String host) {
		return MemberUri.parse(host + ":1");
	}

}

package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import org.junit.jupiter.api.Test;

import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests for {@link CallableInstances}.
 */
class CallableInstancesTests {

	private final Membership membership = mock(Membership.class);

	private final EjectedInstances ejected = new EjectedInstances(this.membership, TestInstances::memberOf, () -> 0);

	private final CallableInstances callable = new CallableInstances(this.membership, TestInstances::memberOf,
			this.ejected);

	private final MembershipServiceInstance a = instance("a:1");

	private final MembershipServiceInstance b = instance("b:1");

	private final MembershipServiceInstance c = instance("c:1");

	@Test
	void keepsAllInstancesByDefault() {
		assertThat(of(this.a, this.b)).containsExactly(this.a, this.b);
		assertThat(of()).isEmpty();
	}

	@Test
	void removesEjectedInstancesUnlessNoneWouldRemain() {
		this.ejected.failed(this.b);
		assertThat(of(this.a, this.b, this.c)).containsExactly(this.a, this.c);
		this.ejected.failed(this.a);
		assertThat(of(this.a, this.b, this.c)).containsExactly(this.c);
		this.ejected.failed(this.c);
		assertThat(of(this.a, this.b, this.c)).containsExactly(this.a, this.b, this.c);
		this.ejected.reached(this.c);
		assertThat(of(this.a, this.b, this.c)).as("the only working instance after a transient failure")
			.containsExactly(this.c);
	}

	@Test
	void removesIndirectlyReachableInstancesUnlessNoneWouldRemain() {
		answersThroughOthers(this.a);
		assertThat(of(this.a, this.b)).containsExactly(this.b);
		answersThroughOthers(this.b);
		assertThat(of(this.a, this.b)).containsExactly(this.a, this.b);
	}

	@Test
	void prefersIndirectlyReachableInstanceToEjectedInstance() {
		answersThroughOthers(this.a);
		this.ejected.failed(this.b);
		assertThat(of(this.a, this.b)).containsExactly(this.a);
	}

	@Test
	void keepsInstancesOfOtherRegistries() {
		ServiceInstance other = new DefaultServiceInstance("id", "orders", "d", 80, false);
		this.ejected.failed(this.a);
		assertThat(of(this.a, other)).containsExactly(other);
	}

	private List<ServiceInstance> of(ServiceInstance... instances) {
		return this.callable.of(Arrays.asList(instances));
	}

	private void answersThroughOthers(MembershipServiceInstance instance) {
		given(this.membership.member(instance.getMemberUri())).willReturn(Optional
			.of(new Member(instance.getMemberUri(), MemberStatus.ALIVE, 1, Map.of(), Instant.EPOCH, null, null, null)
				.withVia(MemberUri.parse("z:1"))));
	}

	private static MembershipServiceInstance instance(String uri) {
		return TestInstances.instance(uri, Map.of("s", "orders", "p", 80));
	}

}

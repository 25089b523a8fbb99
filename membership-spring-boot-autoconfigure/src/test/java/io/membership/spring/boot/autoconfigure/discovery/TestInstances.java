package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.Member;

import org.springframework.cloud.client.ServiceInstance;

/**
 * Instances for the tests of other packages.
 */
public final class TestInstances {

	private TestInstances() {
	}

	public static ServiceInstance of(Member member) {
		return MembershipServiceInstance.of(member);
	}

}

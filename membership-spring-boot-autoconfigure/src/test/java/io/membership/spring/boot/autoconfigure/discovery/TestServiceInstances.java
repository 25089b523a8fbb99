package io.membership.spring.boot.autoconfigure.discovery;

import java.util.Map;

import io.membership.Member;
import io.membership.MemberUri;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;

import org.springframework.cloud.client.ServiceInstance;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Gives tests in other packages access to the package-private factory methods of
 * {@link MembershipServiceInstance}.
 */
public final class TestServiceInstances {

	private TestServiceInstances() {
	}

	public static MembershipServiceInstance of(Member member) {
		return MembershipServiceInstance.of(member);
	}

	public static MembershipServiceInstance instance(String uri, Map<?, ?> payload) {
		ServiceDescription description = ServiceDescription.fromPayload(payload);
		assertThat(description).isNotNull();
		return new MembershipServiceInstance(MemberUri.parse(uri), description);
	}

	public static MemberUri memberOf(ServiceInstance instance) {
		return MembershipServiceInstance.memberOf(instance);
	}

}

package io.membership.spring.boot.actuate.endpoint;

import org.springframework.boot.WebApplicationType;

/**
 * Tests for {@link MembershipExclusiveEndpoint} on WebFlux.
 */
class MembershipExclusiveEndpointWebFluxTests extends AbstractMembershipExclusiveEndpointHttpTests {

	MembershipExclusiveEndpointWebFluxTests() {
		super(WebApplicationType.REACTIVE);
	}

}

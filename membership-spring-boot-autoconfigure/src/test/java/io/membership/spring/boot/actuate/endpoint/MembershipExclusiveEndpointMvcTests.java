package io.membership.spring.boot.actuate.endpoint;

import org.springframework.boot.WebApplicationType;

/**
 * Tests for {@link MembershipExclusiveEndpoint} on Spring MVC.
 */
class MembershipExclusiveEndpointMvcTests extends AbstractMembershipExclusiveEndpointHttpTests {

	MembershipExclusiveEndpointMvcTests() {
		super(WebApplicationType.SERVLET);
	}

}

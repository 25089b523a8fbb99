package io.membership.spring.boot.autoconfigure.dashboard;

import org.springframework.boot.WebApplicationType;

/**
 * Tests the dashboard in a servlet application.
 */
class ServletDashboardHttpTests extends AbstractDashboardHttpTests {

	ServletDashboardHttpTests() {
		super(WebApplicationType.SERVLET);
	}

}

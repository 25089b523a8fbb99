package io.membership.spring.boot.autoconfigure.dashboard;

import org.springframework.boot.WebApplicationType;

/**
 * Tests the dashboard in a reactive application.
 */
class ReactiveDashboardHttpTests extends AbstractDashboardHttpTests {

	ReactiveDashboardHttpTests() {
		super(WebApplicationType.REACTIVE);
	}

}

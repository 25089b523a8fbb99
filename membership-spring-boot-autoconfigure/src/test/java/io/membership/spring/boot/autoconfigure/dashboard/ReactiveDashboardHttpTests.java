package io.membership.spring.boot.autoconfigure.dashboard;

import org.junit.jupiter.api.Tag;

import org.springframework.boot.WebApplicationType;

/**
 * Tests the dashboard in a reactive application.
 */
@Tag("slow")
class ReactiveDashboardHttpTests extends AbstractDashboardHttpTests {

	ReactiveDashboardHttpTests() {
		super(WebApplicationType.REACTIVE);
	}

}

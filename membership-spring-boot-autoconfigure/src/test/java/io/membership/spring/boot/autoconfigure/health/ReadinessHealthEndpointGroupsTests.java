package io.membership.spring.boot.autoconfigure.health;

import java.util.List;
import java.util.Objects;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.AdditionalPathsMapper;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.health.actuate.endpoint.AdditionalHealthEndpointPath;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

/**
 * Tests that {@link ReadinessHealthEndpointGroups} adds one contributor to the readiness
 * group, and keeps the rest of the application's configuration.
 */
class ReadinessHealthEndpointGroupsTests {

	private final HealthEndpointGroup configured = mock(RETURNS_DEEP_STUBS);

	private final HealthEndpointGroups original = mock(withSettings().extraInterfaces(AdditionalPathsMapper.class));

	private final ReadinessHealthEndpointGroups groups = new ReadinessHealthEndpointGroups(this.original,
			"membershipReadiness");

	@BeforeEach
	void configureGroups() {
		given(this.original.get("readiness")).willReturn(this.configured);
		given(this.original.get("database")).willReturn(this.configured);
	}

	@Test
	void readinessGroupKeepsItsContributors() {
		given(this.configured.isMember("db")).willReturn(true);
		assertThat(List.of("db", "membershipReadiness", "ping")).filteredOn(readiness()::isMember)
			.containsExactly("db", "membershipReadiness");
	}

	@Test
	void otherGroupsAreUnchanged() {
		assertThat(this.groups.get("database")).isSameAs(this.configured);
	}

	@ParameterizedTest
	@CsvSource({ "false, false", "true, false", "true, true" })
	void readinessGroupShowsOnlyWhatTheApplicationAllows(boolean components, boolean details) {
		given(this.configured.showComponents(SecurityContext.NONE)).willReturn(components);
		given(this.configured.showDetails(SecurityContext.NONE)).willReturn(details);
		assertThat(readiness().showComponents(SecurityContext.NONE)).isEqualTo(components);
		assertThat(readiness().showDetails(SecurityContext.NONE)).isEqualTo(details);
	}

	@Test
	void readinessGroupKeepsItsStatusMapping() {
		assertThat(readiness().getStatusAggregator()).isSameAs(this.configured.getStatusAggregator());
		assertThat(readiness().getHttpCodeStatusMapper()).isSameAs(this.configured.getHttpCodeStatusMapper());
	}

	@Test
	void readinessGroupKeepsItsAdditionalPath() {
		AdditionalHealthEndpointPath path = AdditionalHealthEndpointPath.from("server:/readyz");
		EndpointId health = EndpointId.of("health");
		given(this.configured.getAdditionalPath()).willReturn(path);
		given(((AdditionalPathsMapper) this.original).getAdditionalPaths(health, WebServerNamespace.SERVER))
			.willReturn(List.of("/readyz"));
		assertThat(readiness().getAdditionalPath()).isEqualTo(path);
		assertThat(this.groups.getAdditionalPaths(health, WebServerNamespace.SERVER)).containsExactly("/readyz");
	}

	private HealthEndpointGroup readiness() {
		return Objects.requireNonNull(this.groups.get("readiness"));
	}

}

package io.membership.spring.boot.autoconfigure.discovery;

import java.util.Map;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.LoopbackMesh;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link UnofferedServiceAutoConfiguration}.
 */
@ExtendWith(OutputCaptureExtension.class)
class UnofferedServiceAutoConfigurationTests {

	private static final AutoConfigurations CONFIGURATIONS = AutoConfigurations.of(MembershipAutoConfiguration.class,
			UnofferedServiceAutoConfiguration.class);

	private final WebApplicationContextRunner contextRunner = new WebApplicationContextRunner()
		.withConfiguration(CONFIGURATIONS)
		.withPropertyValues(LoopbackMesh.properties())
		.withClassLoader(new FilteredClassLoader("org.springframework.cloud"));

	@Test
	void warnsOnceIfOtherMembersRegisterServices(CapturedOutput output) {
		this.contextRunner.run((context) -> {
			Membership membership = context.getBean(Membership.class);
			String seed = membership.myself().uri().toString();
			try (LoopbackMesh mesh = new LoopbackMesh()) {
				mesh.start(LoopbackMesh.builder().seeds(seed).payload("discovery", Map.of("s", "orders", "p", 8080)));
				mesh.start(LoopbackMesh.builder().seeds(seed).payload("discovery", Map.of("s", "billing", "p", 8081)));
				Awaitility.await()
					.untilAsserted(() -> assertThat(membership.members().values())
						.filteredOn((member) -> member.payload().containsKey("discovery"))
						.hasSize(2));
				Awaitility.await().untilAsserted(() -> assertThat(output).contains("org.springframework.cloud"));
			}
			assertThat(output).containsOnlyOnce("is registered as a service, but this web application is not");
		});
	}

	@Test
	void doesNotWarnIfRegistrationIsPossibleOrUnwanted() {
		this.contextRunner.run((context) -> assertThat(context).hasSingleBean(UnofferedServiceWarning.class));
		this.contextRunner.withClassLoader(getClass().getClassLoader())
			.run((context) -> assertThat(context).doesNotHaveBean(UnofferedServiceWarning.class));
		this.contextRunner.withPropertyValues("membership.discovery.register=false")
			.run((context) -> assertThat(context).doesNotHaveBean(UnofferedServiceWarning.class));
		new ApplicationContextRunner().withConfiguration(CONFIGURATIONS)
			.withPropertyValues(LoopbackMesh.properties())
			.withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
			.run((context) -> assertThat(context).hasSingleBean(Membership.class)
				.doesNotHaveBean(UnofferedServiceWarning.class));
	}

}

package io.membership.sample.demo;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link LoopbackDefaults}, with the sample's configuration file. */
class LoopbackDefaultsTests {

	@ParameterizedTest(name = "{0}")
	@CsvSource(textBlock = """
			the demo,             --demo.members=4,                                   127.0.0.1, 127.0.0.1
			one of its instances, --demo.members=0 --demo.embedded=true,              127.0.0.1, 127.0.0.1
			a single container,   --demo.members=0,                                   127.0.0.1,
			a deployment,         --demo.members=0 --membership.advertise.host=store, ,
			explicit addresses,   --membership.address=::1 --server.address=0.0.0.0,  ::1,       0.0.0.0
			""")
	void addressesDependOnTheSetUp(String setUp, String arguments, String nodeAddress, String serverAddress) {
		SpringApplication application = new SpringApplication(Object.class);
		application.setWebApplicationType(WebApplicationType.NONE);
		try (ConfigurableApplicationContext context = application.run(arguments.split(" ", -1))) {
			assertThat(context.getEnvironment().getProperty("membership.address")).isEqualTo(nodeAddress);
			assertThat(context.getEnvironment().getProperty("server.address")).isEqualTo(serverAddress);
		}
	}

}

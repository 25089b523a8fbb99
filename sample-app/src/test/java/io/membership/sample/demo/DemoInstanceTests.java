package io.membership.sample.demo;

import io.membership.MemberUri;
import io.membership.sample.SampleApplication;
import org.junit.jupiter.api.Test;

import org.springframework.core.env.StandardEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

class DemoInstanceTests {

	@Test
	void takesItsVersionFromTheSampleOnAnyThread() {
		DemoInstance instance = new DemoInstance("demo-1", "inventory", "east", MemberUri.of("localhost", 3301),
				new StandardEnvironment());
		assertThat(instance.createApplication().getMainApplicationClass()).isEqualTo(SampleApplication.class);
	}

}

package com.example.orders;

import io.membership.spring.boot.ownership.OwnerOnly;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@AutoConfigureTestMembership
@Import(JobTests.Reminders.class)
class JobTests {

	@Test
	void runsOnlyOnTheOwner(@Autowired TestMesh mesh, @Autowired Reminders reminders) {
		assertThat(reminders.send()).isEqualTo("sent");

		mesh.ownNothing();
		assertThat(reminders.send()).isNull(); // The call was skipped

		mesh.ownAll();
		assertThat(reminders.send()).isEqualTo("sent");
	}

	static class Reminders {

		@OwnerOnly("reminders")
		public String send() {
			return "sent";
		}

	}

}

package com.example.orders;

import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@AutoConfigureTestMembership
class FailureTests {

	@Test
	void detectsACrash(@Autowired TestMesh mesh, @Autowired Membership membership) {
		mesh.addPeer("b:3301");

		mesh.kill("b:3301");

		assertThat(membership.member("b:3301").orElseThrow().status()).isEqualTo(MemberStatus.DEAD);
	}

}

package com.example.orders;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.spring.boot.test.AutoConfigureTestMembership;
import io.membership.spring.boot.test.TestMesh;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;

@SpringBootTest
@AutoConfigureTestMembership
@Import(ListenerTests.Outages.class)
class ListenerTests {

	@Test
	void reportsAPartitionButNotAGracefulLeave(@Autowired TestMesh mesh, @Autowired Outages outages) {
		mesh.addPeer("b:3301");
		mesh.addPeer("c:3301");

		mesh.leave("b:3301");
		mesh.partition("c:3301");

		assertThat(outages.hosts).containsExactly("c");
	}

	static class Outages {

		final List<String> hosts = new CopyOnWriteArrayList<>();

		@EventListener
		void on(MemberStatusChangedEvent event) {
			if (event.status() == MemberStatus.DEAD) {
				this.hosts.add(event.member().uri().host());
			}
		}

	}

}

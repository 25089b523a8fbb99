package io.membership.spring.boot.autoconfigure.discovery.internal.failover;

import io.membership.MemberUri;
import io.membership.spring.boot.autoconfigure.discovery.internal.calls.ServerAddress;

import org.springframework.cloud.client.ServiceInstance;

/**
 * One attempt of a call, on an instance in the cluster.
 *
 * @param instance the instance that the load balancer has chosen
 * @param member that instance's member
 */
record Attempt(ServiceInstance instance, MemberUri member) {

	ServerAddress address() {
		return ServerAddress.of(this.instance);
	}

	String service() {
		return String.valueOf(this.instance.getServiceId());
	}

}

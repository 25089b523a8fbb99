package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import org.springframework.cloud.client.ServiceInstance;

/**
 * The host and port of a service instance. Unlike the instance object, the address stays
 * equal if a gateway wraps the instance or the instance changes its metadata.
 */
public record ServerAddress(String host, int port) {

	public static ServerAddress of(ServiceInstance instance) {
		return new ServerAddress(instance.getHost(), instance.getPort());
	}

}

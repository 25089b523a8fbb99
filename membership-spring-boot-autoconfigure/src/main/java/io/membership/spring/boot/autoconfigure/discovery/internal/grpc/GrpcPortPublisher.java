package io.membership.spring.boot.autoconfigure.discovery.internal.grpc;

import java.util.Map;
import java.util.Objects;

import io.membership.InvalidPayloadException;
import io.membership.spring.boot.autoconfigure.discovery.MembershipRegistration;
import io.membership.spring.boot.autoconfigure.discovery.MembershipServiceRegistry;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import io.membership.spring.boot.autoconfigure.internal.advice.SharedAdvice;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationListener;
import org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent;

/**
 * Publishes the gRPC server's port as an entry in the instance metadata. If the
 * application has set that entry itself, this class leaves the entry unchanged. With the
 * entry, a gRPC server needs neither a web server nor {@code membership.discovery.port}.
 * <p>
 * The feature is off by default for two reasons. First, the entry takes space in the
 * member payload. Second, gRPC clients prefer the entry to {@code
 * membership.discovery.port}. For example, a container maps external port 19090 to
 * internal port 9090, and the property is set to 19090. With the entry, clients would
 * call port 9090, which they cannot reach.
 */
public final class GrpcPortPublisher implements ApplicationListener<GrpcServerStartedEvent> {

	public static final String PROPERTY = "membership.discovery.register-grpc-port";

	private final MembershipServiceRegistry registry;

	private final MembershipRegistration registration;

	private volatile @Nullable String publishedPort;

	public GrpcPortPublisher(MembershipServiceRegistry registry, MembershipRegistration registration) {
		this.registry = registry;
		this.registration = registration;
	}

	@Override
	public void onApplicationEvent(GrpcServerStartedEvent event) {
		Map<String, String> metadata = this.registration.getMetadata();
		// In-process servers and servers on Unix domain sockets have no port
		if (event.getPort() <= 0
				|| !Objects.equals(metadata.get(ServiceDescription.GRPC_PORT_KEY), this.publishedPort)) {
			return;
		}
		this.publishedPort = String.valueOf(event.getPort());
		metadata.put(ServiceDescription.GRPC_PORT_KEY, this.publishedPort);
		try {
			if (!"UNKNOWN".equals(this.registry.<String>getStatus(this.registration))) {
				this.registry.register(this.registration);
			}
		}
		catch (InvalidPayloadException ex) {
			metadata.put(ServiceDescription.GRPC_PORT_KEY, null);
			throw new InvalidMembershipPropertyException(PROPERTY, true, String.valueOf(ex.getMessage()),
					"The gRPC port does not fit into this instance's metadata. " + SharedAdvice.SHORTEN_METADATA);
		}
	}

}

package io.membership.spring.boot.autoconfigure.discovery;

import java.net.URI;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceState;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.serviceregistry.Registration;

/**
 * The {@link Registration} of this application. Each getter returns the current value.
 * Thread-safe.
 * <p>
 * To compute metadata in code, declare a
 * {@code RegistrationLifecycle<MembershipRegistration>} bean, and add the entries to
 * {@link #getMetadata()} in {@code postProcessBeforeStartRegister}. If you change the
 * registration later, publish the change with {@link MembershipServiceRegistry#register}.
 * There is room for a few hundred bytes of metadata.
 */
public final class MembershipRegistration implements Registration {

	private final Membership membership;

	private final LocalServiceDescriber describer;

	MembershipRegistration(Membership membership, LocalServiceDescriber describer) {
		this.membership = membership;
		this.describer = describer;
	}

	LocalServiceDescriber describer() {
		return this.describer;
	}

	private MembershipServiceInstance instance() {
		return new MembershipServiceInstance(this.membership.myself().uri(), this.describer.describe(ServiceState.UP));
	}

	/**
	 * Returns the URI of this node as a string.
	 */
	@Override
	public String getInstanceId() {
		return instance().getInstanceId();
	}

	@Override
	public String getServiceId() {
		return this.describer.serviceId();
	}

	@Override
	public String getHost() {
		return instance().getHost();
	}

	/**
	 * Returns the TCP port, or 0 if the application has no port or has not bound it yet.
	 */
	@Override
	public int getPort() {
		return instance().getPort();
	}

	@Override
	public boolean isSecure() {
		return instance().isSecure();
	}

	@Override
	public URI getUri() {
		return instance().getUri();
	}

	/**
	 * Returns a live view of the metadata. An entry that is added with {@code put} is not
	 * published immediately. It is published the next time that this application
	 * registers, for example during the automatic registration at startup.
	 */
	@Override
	public Map<String, String> getMetadata() {
		return new AbstractMap<>() {

			@Override
			public Set<Entry<String, String>> entrySet() {
				return instance().getMetadata().entrySet();
			}

			@Override
			public @Nullable String put(String name, @Nullable String value) {
				String previous = get(name);
				MembershipRegistration.this.describer.addMetadata(name, value);
				return previous;
			}

		};
	}

	@Override
	public String toString() {
		return instance().toString();
	}

}

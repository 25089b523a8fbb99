package io.membership.spring.boot.autoconfigure.discovery.internal.registration;

import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import io.membership.support.LogThrottle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns that this web application is not registered as a service because Spring Cloud is
 * missing. The warning is logged once, when this node first sees a member that is
 * registered as a service.
 */
public final class MissingSpringCloudWarning implements MembershipListener {

	private static final Logger logger = LoggerFactory.getLogger(MissingSpringCloudWarning.class);

	private final LogThrottle.Once warning = LogThrottle.once(logger);

	@Override
	public void onEvent(MembershipEvent event) {
		if (event.member().payload().containsKey(ServiceDescription.PAYLOAD_KEY)) {
			this.warning
				.warn("This web application is not registered for service discovery, because Spring Cloud is not "
						+ "on the class path. Another member of the cluster ({}) is registered. Add "
						+ "org.springframework.cloud:spring-cloud-commons to make this application discoverable, or set "
						+ "'membership.discovery.register' to false.", event.member().uri());
		}
	}

}

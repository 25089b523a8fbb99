package io.membership.spring.boot.autoconfigure.discovery;

import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceDescription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says once that nobody finds this application, although others in the mesh offer their
 * services.
 */
final class UnofferedServiceWarning implements MembershipListener {

	private static final Logger logger = LoggerFactory.getLogger(UnofferedServiceWarning.class);

	private final AtomicBoolean given = new AtomicBoolean();

	@Override
	public void onEvent(MembershipEvent event) {
		if (event.member().payload().containsKey(ServiceDescription.PAYLOAD_KEY)
				&& this.given.compareAndSet(false, true)) {
			logger.warn(
					"{} offers a service, and this application does not: it has a web server, but not Spring Cloud. "
							+ "Add org.springframework.cloud:spring-cloud-commons to be found, "
							+ "or set membership.discovery.register to false if it is not to be found",
					event.member().uri());
		}
	}

}

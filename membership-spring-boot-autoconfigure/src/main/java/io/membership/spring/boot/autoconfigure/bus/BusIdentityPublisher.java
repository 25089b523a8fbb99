package io.membership.spring.boot.autoconfigure.bus;

import java.util.List;

import io.membership.InvalidPayloadException;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.advice.SharedAdvice;
import io.membership.support.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.cloud.bus.DefaultBusPathMatcher;
import org.springframework.cloud.bus.PathServiceMatcher;
import org.springframework.cloud.bus.PathServiceMatcherAutoConfiguration;
import org.springframework.cloud.bus.ServiceMatcher;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Publishes this instance's {@link BusIdentity}. The entry is optional, so it is
 * published after the entries without which the application could not start.
 */
final class BusIdentityPublisher implements ApplicationListener<ContextRefreshedEvent> {

	private static final Logger logger = LoggerFactory.getLogger(BusIdentityPublisher.class);

	private final Membership membership;

	private final ServiceMatcher matcher;

	private final ApplicationContext context;

	BusIdentityPublisher(Membership membership, ServiceMatcher matcher, ApplicationContext context) {
		this.membership = membership;
		this.matcher = matcher;
		this.context = context;
	}

	@Override
	public void onApplicationEvent(ContextRefreshedEvent event) {
		if (!Identity.isSame(event.getApplicationContext(), this.context)) {
			return;
		}
		try {
			this.membership.setPayload(BusIdentity.PAYLOAD_KEY,
					new BusIdentity(this.matcher.getBusId(), configNames()).toPayload());
		}
		catch (InvalidPayloadException ex) {
			logger.warn("This instance's metadata ('membership.payload') is too full for its Spring Cloud Bus ID. "
					+ "Rolling refreshes of other services will wait for this instance too, and concurrent "
					+ "refreshes may overlap. Cause: {}. " + SharedAdvice.SHORTEN_METADATA, ex.getMessage());
		}
	}

	private List<String> configNames() {
		String pathMatcher = PathServiceMatcherAutoConfiguration.BUS_PATH_MATCHER_NAME;
		if (this.matcher.getClass() != PathServiceMatcher.class || !this.context.containsBean(pathMatcher)
				|| this.context.getBean(pathMatcher).getClass() != DefaultBusPathMatcher.class) {
			return BusIdentity.CUSTOM_RULES;
		}
		return List.of(this.context.getEnvironment()
			.getProperty(PathServiceMatcherAutoConfiguration.CLOUD_CONFIG_NAME_PROPERTY, String[].class,
					new String[0]));
	}

}

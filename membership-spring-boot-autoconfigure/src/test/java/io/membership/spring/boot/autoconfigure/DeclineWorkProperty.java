package io.membership.spring.boot.autoconfigure;

import java.util.Set;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ConfigurableApplicationContext;

/** Changes {@code membership.decline-work} in a running application context. */
public final class DeclineWorkProperty {

	public static final String DECLINING = "membership.decline-work=true";

	private DeclineWorkProperty() {
	}

	/** Sets the property, and publishes the event of a refresh. */
	public static void refresh(ConfigurableApplicationContext context, Object value) {
		TestPropertyValues.of("membership.decline-work=" + value).applyTo(context);
		context.publishEvent(new EnvironmentChangeEvent(context, Set.of("membership.decline-work")));
	}

}

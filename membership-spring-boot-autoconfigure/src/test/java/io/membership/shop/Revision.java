package io.membership.shop;

import io.membership.shop.Entry.Kind;

import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/**
 * Records the changes of a property that both the node and a refreshable bean read.
 */
@Configuration(proxyBeanMethods = false)
public class Revision {

	/** The name of the property. */
	public static final String PROPERTY = "membership.discovery.metadata.revision";

	private final Environment environment;

	Revision(Environment environment) {
		this.environment = environment;
	}

	@EventListener(EnvironmentChangeEvent.class)
	void recordChange() {
		new Entry(Kind.REVISION_SET, current()).print();
	}

	@Bean
	@RefreshScope
	RefreshableBean refreshableBean() {
		new Entry(Kind.REVISION_APPLIED, current()).print();
		return new RefreshableBean();
	}

	private String current() {
		return this.environment.getProperty(PROPERTY, "0");
	}

	static class RefreshableBean {

	}

}

package io.membership.spring.boot.autoconfigure.sharding;

import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.support.manual.Manual;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/**
 * Explains why an application with a sharded job cannot start without a node. It runs
 * before Spring Boot's analyzer, which would advise to define the bean.
 */
final class DisabledShardsFailureAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException>
		implements Ordered {

	private final Environment environment;

	DisabledShardsFailureAnalyzer(Environment environment) {
		this.environment = environment;
	}

	@Override
	protected @Nullable FailureAnalysis analyze(Throwable rootFailure, NoSuchBeanDefinitionException cause) {
		if (!ClusterShards.class.equals(cause.getBeanType())
				|| Binder.get(this.environment).bind("membership.enabled", Boolean.class).orElse(true)) {
			return null;
		}
		return new FailureAnalysis("A sharded job needs a membership node, but 'membership.enabled' is false.",
				"Remove that property. An instance that is alone owns all keys. In a test, use "
						+ "@AutoConfigureTestMembership instead, which opens no socket. "
						+ Manual.see("testing.md#switch-clustering-off"),
				cause);
	}

	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE;
	}

}

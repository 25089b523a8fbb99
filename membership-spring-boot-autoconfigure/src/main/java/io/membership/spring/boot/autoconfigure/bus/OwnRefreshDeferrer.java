package io.membership.spring.boot.autoconfigure.bus;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.bus.ServiceMatcher;
import org.springframework.cloud.bus.event.RefreshListener;
import org.springframework.cloud.bus.event.RefreshRemoteApplicationEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;

/**
 * Lets the instance that coordinates a rolling refresh take its own turn under the same
 * rules as the other instances. Spring Cloud's {@link RefreshListener} would refresh that
 * instance after the rolling refresh has ended, without any check. This class makes the
 * listener ignore the instance's own events, until the coordinator passes them on.
 */
final class OwnRefreshDeferrer implements BeanPostProcessor {

	private static final Logger logger = LoggerFactory.getLogger(OwnRefreshDeferrer.class);

	private final BeanFactory beans;

	OwnRefreshDeferrer(BeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (!(bean instanceof RefreshListener listener)) {
			return bean;
		}
		// A subclass cannot be replaced, because other beans may depend on its type
		if (bean.getClass() != RefreshListener.class) {
			logger.warn("The bean '{}' is a subclass of RefreshListener. When this instance receives a busrefresh "
					+ "request, that bean therefore refreshes it outside the rolling refresh, and without its checks. "
					+ "Use Spring Cloud's own listener, or send such requests to another application.", name);
			return bean;
		}
		return new RemoteOnlyListener(listener, this.beans.getBean(ContextRefresher.class),
				this.beans.getBean(ServiceMatcher.class));
	}

	/** Refreshes this instance for an event that it has published itself. */
	void refresh(RefreshRemoteApplicationEvent event) {
		for (RefreshListener listener : this.beans.getBeanProvider(RefreshListener.class)) {
			if (listener instanceof RemoteOnlyListener remoteOnly) {
				remoteOnly.original.onApplicationEvent(event);
			}
		}
	}

	private static final class RemoteOnlyListener extends RefreshListener {

		private final RefreshListener original;

		private final ServiceMatcher matcher;

		RemoteOnlyListener(RefreshListener original, ContextRefresher refresher, ServiceMatcher matcher) {
			super(refresher, matcher);
			this.original = original;
			this.matcher = matcher;
		}

		@Override
		public void onApplicationEvent(RefreshRemoteApplicationEvent event) {
			if (!this.matcher.isFromSelf(event)) {
				this.original.onApplicationEvent(event);
			}
		}

	}

}

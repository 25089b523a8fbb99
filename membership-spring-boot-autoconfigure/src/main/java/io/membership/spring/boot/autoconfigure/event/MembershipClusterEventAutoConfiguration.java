package io.membership.spring.boot.autoconfigure.event;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.MembershipAutoConfiguration;
import io.membership.spring.boot.autoconfigure.PayloadMapper;
import io.membership.spring.boot.autoconfigure.PayloadMapperAutoConfiguration;
import io.membership.spring.boot.autoconfigure.internal.Tally;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import io.membership.spring.boot.autoconfigure.internal.trace.TraceReaders;
import io.membership.spring.boot.event.ClusterEvent;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for {@link ClusterEvent}. If a
 * parent context has this configuration, it also sends and receives the events of its
 * child contexts.
 */
@AutoConfiguration(after = { MembershipAutoConfiguration.class, PayloadMapperAutoConfiguration.class })
@ConditionalOnBean(Membership.class)
@ConditionalOnMissingBean(EventSender.class)
@Import({ MeshTracing.class, Tally.Counting.class })
public final class MembershipClusterEventAutoConfiguration {

	@Bean("membership.eventTypes")
	EventTypes membershipEventTypes(ApplicationContext context) {
		return new EventTypes(context);
	}

	@Bean("membership.deafListeners")
	DeafListeners membershipDeafListeners(AbstractApplicationContext context, EventTypes types) {
		return new DeafListeners(context, types);
	}

	@Bean("membership.traceReaders")
	@Lazy(false)
	TraceReaders membershipTraceReaders(Membership membership, MeshTracing tracing) {
		return new TraceReaders(membership, tracing);
	}

	@Bean("membership.eventSender")
	@Lazy(false)
	EventSender membershipEventSender(ObjectProvider<Membership> membership, ObjectProvider<PayloadMapper> mapper,
			AbstractApplicationContext context, EventTypes types, MeshTracing tracing) {
		return new EventSender(membership, mapper, context, types, tracing);
	}

	@Bean("membership.eventReceiver")
	@Lazy(false)
	EventReceiver membershipEventReceiver(Membership membership, ObjectProvider<PayloadMapper> mapper,
			AbstractApplicationContext context, EventTypes types, MeshTracing tracing) {
		return new EventReceiver(membership, mapper, context, types, tracing);
	}

}

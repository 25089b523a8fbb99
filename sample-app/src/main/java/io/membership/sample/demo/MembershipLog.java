package io.membership.sample.demo;

import io.membership.MemberPayloadChangedEvent;
import io.membership.MemberStatusChangedEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Logs membership events and received greetings, once per process.
 */
@Component
@ConditionalOnBooleanProperty(name = "demo.embedded", havingValue = false, matchIfMissing = true)
class MembershipLog {

	private static final Logger logger = LoggerFactory.getLogger(MembershipLog.class);

	@EventListener
	void onStatusChange(MemberStatusChangedEvent event) {
		logger.info("{} is {} (was {}): {}", event.member().uri(), event.status(),
				(event.previous() != null) ? event.previous() : "unknown", event.evidence());
	}

	@EventListener
	void onPayloadChange(MemberPayloadChangedEvent event) {
		logger.debug("{} changed its payload to {}", event.member().uri(), event.member().payload());
	}

	@EventListener
	void onGreeting(Greeting greeting) {
		logger.info("Received greeting: {}", greeting.text());
	}

}

package io.membership.shop;

import java.time.Duration;

import io.membership.MemberUri;
import io.membership.shop.Entry.Kind;
import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.spring.boot.messages.ClusterTopic;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * Serves the calls. At its end, each call publishes an event and a message, sends a
 * request to the caller, calls the caller by service name, and evicts a cache entry.
 */
@RestController
@ConditionalOnProperty(name = "spring.application.name", havingValue = "orders")
class Orders {

	static final String PATH = "/orders/";

	private final ApplicationEventPublisher events;

	private final ClusterTopic<Integer> topic;

	private final ClusterMessages messages;

	private final RestClient http;

	private volatile boolean drained;

	Orders(ApplicationEventPublisher events, ClusterTopic<Integer> topic, ClusterMessages messages,
			RestClient.Builder http) {
		this.events = events;
		this.topic = topic;
		this.messages = messages;
		this.http = http.build();
	}

	/**
	 * Returns a body, which Spring flushes. Tomcat sends an empty response only after the
	 * servlet has returned, and Spring Boot's graceful shutdown does not wait for that.
	 */
	@PostMapping(PATH + "{number}")
	@CacheEvict(cacheNames = Receipts.CACHE, key = "#number")
	String place(@PathVariable int number, @RequestParam long millis, @RequestParam String caller)
			throws InterruptedException {
		try {
			// The caller chooses how long the call takes
			Thread.sleep(millis);
			this.events.publishEvent(new Receipts.OrderPlaced(number));
			this.topic.publish(number);
			this.messages.request(MemberUri.parse(caller), Receipts.ECHO, number, Integer.class, Duration.ofSeconds(30))
				.join();
			this.http.post().uri("http://caller/confirmations").retrieve().toBodilessEntity();
			return "placed";
		}
		finally {
			if (this.drained) {
				new Entry(Kind.FINISHED_LATE, number).print();
			}
		}
	}

	/** Has the lowest precedence, so it runs after the drain delay. */
	@EventListener(ContextClosedEvent.class)
	void onDrained() {
		this.drained = true;
	}

}

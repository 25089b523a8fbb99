package io.membership.spring.boot.messages;

import io.membership.MessageException;

import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/**
 * Streams a {@link ClusterTopic} to browsers with Spring MVC. <pre class="code">
 * &#64;GetMapping("/prices")
 * SseEmitter prices() {
 *     return this.prices.webMvc().sseEmitter();
 * }
 * </pre>
 * <p>
 * With JPA, set {@code spring.jpa.open-in-view=false}. Otherwise, each stream whose
 * controller method uses JPA holds a database connection.
 */
public interface WebMvcTopic {

	/**
	 * Subscribes to the topic, and returns an emitter with one unnamed event for each
	 * value. Strings are sent as text, and other values as JSON. An event named
	 * {@code gap} takes the place of lost or dropped values. The stream also contains
	 * heartbeat comments. A string arrives with all its lines, and every kind of line
	 * break becomes {@code \n}.
	 * <p>
	 * A controller may send events of its own, such as the current state, before it
	 * returns the emitter. After that, the emitter writes without blocking, and its
	 * {@code send} methods throw an {@link IllegalStateException}.
	 * <p>
	 * {@link SseEmitter#complete()} returns at once. After that call, or after
	 * {@link SseEmitter#completeWithError}, the response ends after the values that the
	 * emitter has already received. Delivery is asynchronous, so call these methods from
	 * a subscriber of the topic that you added after the emitter, and not right after
	 * {@link ClusterTopic#publish}. An HTTP/1 client has 10 seconds to read the rest. An
	 * HTTP/2 stream stays open until its client reads or disconnects.
	 * @return an emitter without a timeout, which completes when the application context
	 * closes
	 * @throws MessageException if this node's settings do not allow messages
	 */
	SseEmitter sseEmitter();

}

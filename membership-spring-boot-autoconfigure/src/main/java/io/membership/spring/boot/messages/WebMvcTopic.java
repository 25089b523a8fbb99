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
 */
public interface WebMvcTopic {

	/**
	 * Subscribes to the topic, and returns an emitter with one unnamed event for each
	 * value. Strings are sent as text, and other values as JSON. An event named
	 * {@code gap} takes the place of lost or dropped values. The stream also contains
	 * heartbeat comments.
	 * <p>
	 * A controller may send events of its own, such as the current state, before it
	 * returns the emitter. After that, the emitter writes without blocking, and its
	 * {@code send} methods throw an {@link IllegalStateException}.
	 * <p>
	 * {@link SseEmitter#complete()} returns at once. The response ends after the values
	 * that the emitter has already received.
	 * @return an emitter without a timeout, which completes when the application context
	 * closes
	 * @throws MessageException if this node's settings do not allow messages
	 */
	SseEmitter sseEmitter();

}

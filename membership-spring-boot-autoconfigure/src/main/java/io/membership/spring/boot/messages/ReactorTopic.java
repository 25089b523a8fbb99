package io.membership.spring.boot.messages;

import reactor.core.publisher.Flux;

/**
 * Streams the values of a {@link ClusterTopic} with Project Reactor. <pre class="code">
 * Flux&lt;Price&gt; updates = prices.reactor().flux();
 * </pre>
 *
 * @param <T> the type of the values
 */
public interface ReactorTopic<T> {

	/**
	 * Returns the values that arrive after subscription. Each subscriber has its own
	 * buffer, which drops the oldest values while there is no demand. Values are emitted
	 * on the topic's thread, so use {@code publishOn} before an operator that blocks.
	 * <p>
	 * Do not return this stream from a controller. It has no heartbeat, and Spring MVC
	 * writes it with blocking I/O. Use {@link ClusterTopic#webMvc()} or
	 * {@link ClusterTopic#webFlux()} there.
	 * @return a stream that completes when the application context closes
	 */
	Flux<T> flux();

	/**
	 * Works like {@link #flux()}, and also reports gaps.
	 * @param onGap called in the place of values that were lost or dropped
	 * @return a stream that completes when the application context closes
	 */
	Flux<T> flux(Runnable onGap);

}

package io.membership.spring.boot.messages;

import reactor.core.publisher.Flux;

import org.springframework.http.codec.ServerSentEvent;

/**
 * Streams a {@link ClusterTopic} to browsers with Spring WebFlux. <pre class="code">
 * &#64;GetMapping("/prices")
 * Flux&lt;ServerSentEvent&lt;String&gt;&gt; prices() {
 *     return this.prices.webFlux().serverSentEvents();
 * }
 * </pre>
 */
public interface WebFluxTopic {

	/**
	 * Returns one unnamed event for each value that arrives after subscription. Strings
	 * are sent as text, and other values as JSON. An event named {@code gap} takes the
	 * place of lost or dropped values. The stream also contains heartbeat comments. A
	 * string arrives with all its lines, and every kind of line break becomes {@code \n}.
	 * @return a stream that completes when the application context closes
	 */
	Flux<ServerSentEvent<String>> serverSentEvents();

}

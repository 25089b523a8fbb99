package io.membership.spring.boot.messages;

import java.time.Duration;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.membership.MemberUri;
import io.membership.MessageException;
import io.membership.MessageGap;
import io.membership.TopicRegistration;

import org.springframework.util.unit.DataSize;

/**
 * A topic whose messages are values of one type. <pre class="code">
 * ClusterTopic&lt;Price&gt; prices = messages.topic("prices", Price.class);
 * prices.publish(new Price("tea", 450));
 * SseEmitter teaPrices = prices.filter((price) -&gt; price.product().equals("tea")).webMvc().sseEmitter();
 * </pre>
 * <p>
 * The subscribers on one node share each received value, so they must not modify it.
 * Browsers receive the declared type, serialized again. They never see properties that
 * this type lacks.
 * <p>
 * Streams are created through {@link #reactor()}, {@link #webFlux()} and
 * {@link #webMvc()}, so that this interface does not depend on those libraries. Each
 * stream has a buffer that drops its oldest messages when it is full, and completes when
 * the application context closes. Implementations are immutable and thread-safe.
 *
 * @param <T> the type of the values
 * @see ClusterMessages#topic(String, Class)
 */
public interface ClusterTopic<T> {

	/**
	 * Returns the name of this topic.
	 * @return the name
	 */
	String name();

	/**
	 * Sends a value to the subscribers on all members, including this node. The value is
	 * sent immediately, even within a transaction.
	 * @param value the value
	 * @return the members that were skipped because their queue is full
	 * @throws MessageException if the value is too large, or this node cannot send
	 * messages
	 * @throws IllegalStateException if the value would arrive empty, because its class
	 * has no getters
	 */
	Set<MemberUri> publish(T value);

	/**
	 * Works like {@link #publish}, but does not deliver the value to this node.
	 * @param value the value
	 * @return the members that were skipped because their queue is full
	 */
	Set<MemberUri> publishToOthers(T value);

	/**
	 * Sends a value to the subscribers on one member.
	 * @param member the receiver, which may be this node
	 * @param value the value
	 * @throws MessageException if the message was not accepted
	 */
	void send(MemberUri member, T value);

	/**
	 * Adds a listener that ignores gaps. The listeners of a topic are called one at a
	 * time, so a slow listener delays the topic's other subscribers on this node.
	 * @param listener receives each value and its sender
	 * @return a handle that removes the listener
	 * @throws MessageException if this node's settings do not allow messages
	 */
	default TopicRegistration subscribe(BiConsumer<? super T, MemberUri> listener) {
		return subscribe(listener, (_) -> {
		});
	}

	/**
	 * Works like {@link #subscribe(BiConsumer)}, and also reports gaps.
	 * @param listener receives each value and its sender
	 * @param onGap called in the place of messages that were lost or could not be
	 * deserialized
	 * @return a handle that removes the listener
	 */
	TopicRegistration subscribe(BiConsumer<? super T, MemberUri> listener, Consumer<MessageGap> onGap);

	/**
	 * Returns a copy of this topic whose listeners and streams receive only matching
	 * values. The filter runs on the receiving node, and does not affect sending.
	 * @param filter a fast, non-blocking test
	 * @return the copy
	 */
	ClusterTopic<T> filter(Predicate<? super T> filter);

	/**
	 * Returns a copy of this topic whose streams have another buffer size. A buffer
	 * always keeps the newest message, even if that message is larger.
	 * @param size the limit for the serialized messages that wait for one subscriber,
	 * which is 1 MiB by default
	 * @return the copy
	 */
	ClusterTopic<T> withBufferSize(DataSize size);

	/**
	 * Returns a copy of this topic whose server-sent event streams have another heartbeat
	 * interval. The heartbeat is a comment that detects disconnected clients, and keeps
	 * proxies from closing an idle stream.
	 * @param interval the interval, which is 15 seconds by default
	 * @return the copy
	 */
	ClusterTopic<T> withHeartbeat(Duration interval);

	/**
	 * Returns the streams for Project Reactor.
	 * @return a factory for streams
	 * @throws IllegalStateException if Reactor is not on the class path
	 */
	ReactorTopic<T> reactor();

	/**
	 * Returns the server-sent event streams for Spring WebFlux.
	 * @return a factory for streams
	 * @throws IllegalStateException if Reactor or Spring Web is not on the class path
	 */
	WebFluxTopic webFlux();

	/**
	 * Returns the server-sent event streams for Spring MVC.
	 * @return a factory for streams
	 * @throws IllegalStateException if Spring MVC is not on the class path
	 */
	WebMvcTopic webMvc();

}

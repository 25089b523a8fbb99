package io.membership.spring.boot.messages;

import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.membership.MemberUri;
import io.membership.MessageException;
import io.membership.Messages;
import io.membership.TopicRegistration;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Exchanges typed messages and requests with other members, as JSON. Available as a bean.
 * <pre class="code">
 * ClusterTopic&lt;Price&gt; prices = messages.topic("prices", Price.class);
 * prices.publish(new Price("tea", 450));
 *
 * ClusterReplies&lt;Load&gt; loads = messages.ask("load", null, Load.class, Duration.ofSeconds(1)).join();
 * </pre>
 * <p>
 * Messages contain no class names. The receiver deserializes only the type that it has
 * declared, with the application's {@code JsonMapper}. Sender and receiver can therefore
 * use different classes with compatible JSON. For a generic type such as
 * {@code List<Price>}, pass a {@link ParameterizedTypeReference} instead of a class. A
 * request has no declared type at its sender, so wrap a list of subtypes in a record.
 * <p>
 * Jackson's default typing and {@code @JsonTypeInfo(use = Id.CLASS)} let the sender
 * choose the class that the receiver creates. Use {@code Id.NAME} for subtypes.
 * <p>
 * Do not block in a callback of a returned future. If all callbacks wait for other
 * replies, they never continue. Chain requests with {@code thenCompose} instead of
 * {@code join}.
 * <p>
 * The guarantees and limits are those of {@link Messages}. Implementations are
 * thread-safe.
 *
 * @see ClusterRequestHandler
 */
public interface ClusterMessages {

	/**
	 * Returns a typed topic. This node receives the topic only while it has a subscriber.
	 * @param <T> the type of the values
	 * @param name the name of the topic
	 * @param type the type of the values
	 * @return the topic
	 * @throws IllegalStateException if the application has no {@code JsonMapper}
	 */
	default <T> ClusterTopic<T> topic(String name, Class<T> type) {
		return topic(name, ParameterizedTypeReference.<T>forType(type));
	}

	/**
	 * Works like {@link #topic(String, Class)}, for a generic type.
	 * @param <T> the type of the values
	 * @param name the name of the topic
	 * @param type the type of the values
	 * @return the topic
	 */
	<T> ClusterTopic<T> topic(String name, ParameterizedTypeReference<T> type);

	/**
	 * Sends a request to the handler of one member. If the future fails, the handler may
	 * still have run.
	 * @param <R> the type of the reply
	 * @param member the receiver, which may be this node
	 * @param topic the topic of the handler
	 * @param request the request, or {@code null} if the handler needs none
	 * @param replyType the type of the reply, or {@code Void.class} to ignore the reply
	 * @param timeout how long to wait for the reply
	 * @return the reply, which is {@code null} if the handler returned nothing, or a
	 * failure with a {@link MessageException}
	 */
	default <R> CompletableFuture<R> request(MemberUri member, String topic, @Nullable Object request,
			Class<R> replyType, Duration timeout) {
		return request(member, topic, request, ParameterizedTypeReference.<R>forType(replyType), timeout);
	}

	/**
	 * Works like {@link #request(MemberUri, String, Object, Class, Duration)}, for a
	 * generic reply type.
	 * @param <R> the type of the reply
	 * @param member the receiver, which may be this node
	 * @param topic the topic of the handler
	 * @param request the request, or {@code null} if the handler needs none
	 * @param replyType the type of the reply
	 * @param timeout how long to wait for the reply
	 * @return the reply, or a failure with a {@link MessageException}
	 */
	<R> CompletableFuture<R> request(MemberUri member, String topic, @Nullable Object request,
			ParameterizedTypeReference<R> replyType, Duration timeout);

	/**
	 * Sends a request to all alive and suspect members, including this node. The future
	 * completes as soon as each member has replied or failed.
	 * @param <R> the type of the replies
	 * @param topic the topic of the handlers
	 * @param request the request, or {@code null} if the handlers need none
	 * @param replyType the type of the replies, or {@code Void.class} to ignore them
	 * @param timeout how long to wait for the replies
	 * @return the replies, and the members that did not reply
	 */
	default <R> CompletableFuture<ClusterReplies<R>> ask(String topic, @Nullable Object request, Class<R> replyType,
			Duration timeout) {
		return ask(topic, request, ParameterizedTypeReference.<R>forType(replyType), timeout);
	}

	/**
	 * Works like {@link #ask(String, Object, Class, Duration)}, for a generic reply type.
	 * @param <R> the type of the replies
	 * @param topic the topic of the handlers
	 * @param request the request, or {@code null} if the handlers need none
	 * @param replyType the type of the replies
	 * @param timeout how long to wait for the replies
	 * @return the replies, and the members that did not reply
	 */
	<R> CompletableFuture<ClusterReplies<R>> ask(String topic, @Nullable Object request,
			ParameterizedTypeReference<R> replyType, Duration timeout);

	/**
	 * Works like {@link #ask(String, Object, Class, Duration)}, but asks only the given
	 * members.
	 * @param <R> the type of the replies
	 * @param members the members to ask
	 * @param topic the topic of the handlers
	 * @param request the request, or {@code null} if the handlers need none
	 * @param replyType the type of the replies
	 * @param timeout how long to wait for the replies
	 * @return the replies, and the members that did not reply
	 */
	default <R> CompletableFuture<ClusterReplies<R>> ask(Collection<MemberUri> members, String topic,
			@Nullable Object request, Class<R> replyType, Duration timeout) {
		return ask(members, topic, request, ParameterizedTypeReference.<R>forType(replyType), timeout);
	}

	/**
	 * Works like {@link #ask(Collection, String, Object, Class, Duration)}, for a generic
	 * reply type.
	 * @param <R> the type of the replies
	 * @param members the members to ask
	 * @param topic the topic of the handlers
	 * @param request the request, or {@code null} if the handlers need none
	 * @param replyType the type of the replies
	 * @param timeout how long to wait for the replies
	 * @return the replies, and the members that did not reply
	 */
	<R> CompletableFuture<ClusterReplies<R>> ask(Collection<MemberUri> members, String topic, @Nullable Object request,
			ParameterizedTypeReference<R> replyType, Duration timeout);

	/**
	 * Answers the requests of a topic with a function, starting immediately. Prefer
	 * {@link ClusterRequestHandler} for the methods of beans.
	 * @param <Q> the type of the requests
	 * @param topic the topic
	 * @param requestType the type of the requests. With {@code Void.class}, the content
	 * of a request is ignored, and the function receives {@code null}.
	 * @param handler returns the reply, or a {@link CompletionStage} of it
	 * @return a handle that removes the handler
	 * @throws MessageException if this node's settings do not allow messages
	 * @throws IllegalStateException if the topic already has a handler on this node
	 */
	<Q> TopicRegistration respond(String topic, Class<Q> requestType,
			Function<? super Q, ? extends @Nullable Object> handler);

}

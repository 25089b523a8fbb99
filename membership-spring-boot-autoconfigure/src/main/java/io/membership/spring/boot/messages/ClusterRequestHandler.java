package io.membership.spring.boot.messages;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.CompletionStage;

import io.membership.MemberUri;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Marks a method of a singleton bean that answers the requests of a topic. See
 * {@link ClusterMessages#request} and {@link ClusterMessages#ask}. <pre class="code">
 * &#64;ClusterRequestHandler("stock")
 * Stock stock(StockQuery query, MemberUri sender) {
 *     return this.warehouse.find(query.product());
 * }
 * </pre>
 * <p>
 * Both parameters are optional, in any order. A {@link MemberUri} parameter receives the
 * sender. The other parameter receives the request, and its type is the only type that is
 * deserialized. It must be nullable to accept a {@code null} request.
 * <p>
 * The method may return a value, nothing, or a {@link CompletionStage}. For a
 * {@code Mono}, return {@code mono.toFuture()}. If the method throws, the request fails
 * with {@code RESPONDER_FAILED}, and the requester receives the exception's class name
 * and message. Calls for one topic do not overlap, but the next call does not wait for a
 * returned stage. Completing the stage never blocks. Advice such as
 * {@code @Transactional} applies. The calling thread has no security context.
 * <p>
 * The method is called from the refresh of the application context until the shutdown
 * destroys beans, or until its child context begins to close. This includes the time in
 * which {@code ApplicationRunner} beans run. A request of another member that arrives
 * before the refresh waits for it.
 * <p>
 * Startup fails if a method is invalid, if two methods have the same topic, or if the
 * node does not allow messages. The method's bean is created at startup, even if the bean
 * is lazy. The {@code @Bean} method of a lazy bean must declare a return type that has
 * the annotated method. The handlers of a child context are found only if that context
 * applies auto-configuration.
 * <p>
 * To add a handler at runtime, call {@link ClusterMessages#respond}.
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective(ClusterRequestHandlerReflectiveProcessor.class)
public @interface ClusterRequestHandler {

	/**
	 * The topic, which may contain property placeholders. A node can have only one
	 * handler for each topic.
	 * @return the topic
	 */
	String value();

}

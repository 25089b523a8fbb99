package io.membership.spring.boot.event;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.context.ApplicationEventPublisher;

/**
 * Marks a record or class as a cluster-wide application event. When such an object is
 * {@linkplain ApplicationEventPublisher#publishEvent(Object) published}, local listeners
 * receive it immediately, like any event. Listeners on the other instances receive it
 * once, and in the order of its publisher. <pre class="code">
 * &#064;ClusterEvent("prices-changed")
 * public record PricesChanged(String currency) {
 * }
 *
 * // On one instance
 * publisher.publishEvent(new PricesChanged("EUR"));
 *
 * // On every instance
 * &#064;EventListener
 * void on(PricesChanged event) {
 *     prices.reload(event.currency());
 * }
 * </pre>
 * <p>
 * Inside a transaction, the event is sent to the other instances after the commit, and
 * never after a rollback. {@code publishEvent} throws an exception if the event exceeds
 * 64 kB, or too many events are waiting. It also throws if the event's fields have values
 * but Jackson would serialize none of them, for example because the class has no getters.
 * <p>
 * A receiving instance deserializes the event with Jackson. It needs a type with the same
 * {@linkplain #value() event name}; the class name may differ. A listener must name that
 * type or its sealed supertype, or the type must be in a package that Spring Boot scans.
 * An invalid event name fails the startup.
 * <p>
 * By default, unknown properties are ignored, and missing properties are {@code null},
 * {@code 0} or {@code false}, so a rolling deployment can add a property. An event that
 * lacks a primitive of a record or constructor and also has an unknown property is
 * rejected, because the primitive may have been renamed.
 * <p>
 * The type must be a record or a class with getters, and must not extend {@code
 * ApplicationEvent}. A receiver without a type for the event's name ignores the event. An
 * event cannot make the receiver create an object of any other type, unless Jackson's
 * default typing or {@code @JsonTypeInfo(use = Id.CLASS)} lets the sender choose a class.
 * <p>
 * On other instances, the listeners run on a separate thread. If a listener throws an
 * exception there, the exception is logged and the next listener is called.
 *
 * @see RemoteEvent
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface ClusterEvent {

	/**
	 * Returns the name that identifies this event type on all instances. The name is
	 * independent of the class name. It must not start with the prefix "{@code
	 * membership.}", and it must not contain a slash.
	 * @return the event name, which may contain property placeholders
	 */
	String value();

	/**
	 * Returns the {@code spring.application.name} of the only service that receives this
	 * event. If empty, all cluster members receive the event.
	 * <p>
	 * The event still travels to all members, but other services ignore it. The
	 * publisher's own listeners always receive it.
	 * @return the service name, which may contain property placeholders;
	 * <code>${spring.application.name}</code> selects the publisher's own service
	 */
	String service() default "";

}

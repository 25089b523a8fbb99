package io.membership.spring.boot.event;

import io.membership.MemberUri;

import org.springframework.context.PayloadApplicationEvent;

/**
 * Wraps a {@link ClusterEvent} that another instance published. Listen for this type
 * instead of the event type to receive only remote events or to identify the sender.
 * <pre class="code">
 * &#064;EventListener
 * void on(RemoteEvent&lt;PricesChanged&gt; event) {
 *     logger.info("{} published {}", event.getOrigin(), event.getPayload());
 * }
 * </pre>
 *
 * @param <T> the type of the event
 */
public final class RemoteEvent<T> extends PayloadApplicationEvent<T> {

	private static final long serialVersionUID = 1L;

	private final transient MemberUri origin;

	/**
	 * Creates a remote event.
	 * @param source the object that received the event, usually the application context
	 * @param payload the deserialized event
	 * @param origin the member that published the event
	 */
	public RemoteEvent(Object source, T payload, MemberUri origin) {
		super(source, payload);
		this.origin = origin;
	}

	/**
	 * Returns the member that published the event.
	 * @return the URI of the member
	 */
	public MemberUri getOrigin() {
		return this.origin;
	}

}

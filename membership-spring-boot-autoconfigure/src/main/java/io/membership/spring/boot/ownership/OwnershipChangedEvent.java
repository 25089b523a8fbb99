package io.membership.spring.boot.ownership;

/**
 * Published when this instance gains or loses a role that is listed in {@code
 * membership.ownership.roles}. Use this event for leader election, for example to run a
 * queue consumer on one instance only. <pre class="code">
 * &#064;EventListener(condition = "#event.work() == 'orders'")
 * void onOwnershipChanged(OwnershipChangedEvent event) {
 *     if (event.isMine()) {
 *         this.consumer.start();
 *     }
 *     else {
 *         this.consumer.stop();
 *     }
 * }
 * </pre>
 * <p>
 * An instance initially owns no role. No event is published for that initial state. The
 * component that the listener controls must therefore not start automatically.
 * <p>
 * Listeners run on a dedicated thread for each role. The next leader starts one protocol
 * period after they have returned from the revocation. If a task can need longer to stop,
 * its listener must wait for it, and must not be {@code @Async}.
 * <p>
 * If a listener throws when it gains the role, this instance keeps the role. After a
 * delay that doubles from 1 second to 5 minutes, the listeners of that class receive a
 * revocation and then the grant again.
 * <p>
 * <b>This is not a lock.</b> See {@link OwnerOnly} for the limits.
 *
 * @param work the name of the role
 * @param isMine whether this instance now owns the role
 */
public record OwnershipChangedEvent(String work, boolean isMine) {

}

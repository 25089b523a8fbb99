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
 * An instance initially owns no role, and no event is published for that state, so the
 * controlled component must not start automatically. Listeners run on a dedicated thread
 * for each role. At shutdown they run on the stopping thread, so that they finish before
 * another instance takes over.
 * <p>
 * <b>This is not a lock.</b> See {@link OwnerOnly} for the limits.
 *
 * @param work the name of the role
 * @param isMine whether this instance now owns the role
 */
public record OwnershipChangedEvent(String work, boolean isMine) {

}

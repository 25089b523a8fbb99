/**
 * Auto-configuration that joins the simple STOMP brokers of all instances of one
 * application.
 *
 * <h2>Design</h2>
 * <p>
 * The rest of this comment is for maintainers. The package has two independent parts,
 * each with its own topic. The bridge sends messages to all instances, and each instance
 * matches them against its own subscriptions. The user registry copies the sessions of
 * authenticated users between the instances, only to answer queries.
 * <h2>The path of a message</h2>
 * <ol>
 * <li>{@code StompBridge} is the last interceptor of Spring's inbound channel and broker
 * channel, so it sees only the messages that the other interceptors have allowed.</li>
 * <li>The bridge encodes a message for the broker or for a user as a
 * {@code BridgedMessage}, and publishes it to the other instances. A user destination
 * travels unresolved. A message for a single local session, as {@code LocalSessions}
 * knows them, is not forwarded.</li>
 * <li>The receiving bridge passes the message directly to Spring's simple broker or to
 * its handler for user destinations, which {@code LocalBroker} has found.</li>
 * </ol>
 * <h2>The path of a session change</h2>
 * <ol>
 * <li>{@code UserReplication} passes Spring's session event to
 * {@code LocalUserPublisher}, which sends the change as one small update. An idle cluster
 * sends none.</li>
 * <li>On each other instance, {@code RemoteUserSynchronizer} applies the update to
 * {@code RemoteSessions}. {@code ClusterUserRegistry} combines these sessions with
 * Spring's local registry.</li>
 * <li>The synchronizer loads an instance's sessions when it first sees that instance, and
 * again after a lost update, a restart or a network partition. It requests them in
 * <em>pages</em>, each of which replaces one range of session IDs, so users do not
 * disappear during a reload after a lost update. It removes the sessions when their
 * instance leaves, restarts or is declared dead.</li>
 * </ol>
 * <h2>Threads and locks</h2>
 * <p>
 * The bridge has no thread or lock of its own. It forwards on the thread on which Spring
 * handles the message, and receives on a handler thread of the node.
 * <p>
 * Session events arrive on Spring's threads, updates on a handler thread, and membership
 * events on the node's thread for prompt listeners. A timer repeats unanswered page
 * requests. The monitor of {@code UserReplication} orders the membership events, and is
 * taken before that of {@code RemoteUserSynchronizer}, which guards all changes to
 * {@code RemoteSessions}. The monitor of {@code LocalUserPublisher} guards its copy of
 * the local sessions. The publisher and the synchronizer both send while they hold their
 * monitor, which only queues the message. Queries take none of these monitors.
 * <h2>Invariants</h2>
 * <ol>
 * <li>Delivery never depends on replicated state. {@code LocalResolverPostProcessor}
 * makes Spring resolve user destinations with the local registry.</li>
 * <li>A received message is neither forwarded again nor handled by a controller.</li>
 * <li>Updates and pages are sent under one lock and on one topic, so a page reflects
 * exactly the earlier updates in its range of session IDs.</li>
 * <li>Each run of an instance announces a random <em>epoch</em> in its metadata. Updates
 * and pages with another epoch are ignored, so the sessions of two runs never mix.</li>
 * <li>A closed session leaves the registries of all instances, even if Spring publishes
 * its {@code SessionConnectedEvent} after its {@code SessionDisconnectEvent}.
 * {@code ClosedSessionCleaner} then passes the disconnect event to the local registries
 * again.</li>
 * <li>A wildcard in a session ID, or a regular expression in a user destination, cannot
 * make a subscription match other users' messages. {@code StompBridge} installs
 * {@code UserSubscriptionGuard} on the inbound channel, which ignores such a
 * subscription.</li>
 * <li>With Spring's own resolver, a subscription to a broker destination or a pattern
 * receives no message that was resolved for another session. {@code UserMessageGuard}
 * drops it on the outbound channel.</li>
 * </ol>
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.stomp;

import org.jspecify.annotations.NullMarked;

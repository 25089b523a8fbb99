/**
 * The protocol: a state machine without socket, thread, clock or randomness of its own.
 * Every input is a call of {@link io.membership.swim.SwimProtocol}, every output leaves
 * through {@link io.membership.swim.Environment}. Programs use none of it, but for the
 * few types that {@code net.Platform} names. The classes in reading order:
 * <dl>
 * <dt>The whole</dt>
 * <dd>{@code SwimProtocol} puts the parts together; {@code Inbox} hands each message to
 * the part that it concerns. The package {@code message} has what members say;
 * {@code Abilities} knows who understands how much of it, from each member's
 * {@code Introduction}.</dd>
 * <dt>With extensions off a node is the reference</dt>
 * <dd>Every rule that knows better than the reference belongs to an extension, or asks
 * {@code MemberTable.isReference()}. The wire document lists them.</dd>
 * <dt>Members</dt>
 * <dd>{@code MemberTable} decides what is news, with {@code Untold} for what came in
 * pieces, {@code Admission} for who may be a member, {@code LastEvidence} for why a
 * member changed, and {@code ChangeLog} for the log. {@code MemberStore} keeps all in
 * little memory, {@code Gone} those who left or died. {@code Self} is what this node says
 * of itself, {@code Incarnations} tells its process from earlier ones.</dd>
 * <dt>Probing (SWIM §4.1)</dt>
 * <dd>{@code FailureDetector} begins a {@code Probe} in each period, in the order of
 * {@code ProbeSchedule} and {@code Ring}. {@code Probes} leads it until it is over:
 * {@code ShortForm} sends the first PING, {@code AckTimeout} says how long to wait,
 * {@code RefusalProbe} repeats it, {@code HelperChoice} and {@code Helpers} ask others,
 * and {@code InFlight} finds the probe that an answer belongs to. {@code Relay} is what a
 * node does for the probes of others, with {@code NegativeAcks}. {@code Lifelines} are
 * connections that break when a process ends, which begins a probe at once.</dd>
 * <dt>Suspicion (SWIM §4.2, Lifeguard)</dt>
 * <dd>{@code Accusations} says what a failed probe means for its target and for this
 * node, {@code LocalHealth} how far this node trusts itself. A {@code Suspicion} lasts
 * for the {@code SuspectTimeout}, and {@code SuspicionExpiry} ends it.
 * {@code Confrontation} probes members that seem alive when somebody says that they are
 * dead.</dd>
 * <dt>Rumors (SWIM §4.1, §4.2)</dt>
 * <dd>{@code Rumors} believes, refutes and passes on; {@code Misquotes} and
 * {@code DuplicateUri} look at what others say of this node. {@code Dissemination} keeps
 * what is worth telling, and gossips it; {@code Messenger} lets it ride on probes. All
 * messages leave through {@code AddressValidation}, which sends little to who has not
 * answered yet.</dd>
 * <dt>Coming and going</dt>
 * <dd>{@code Joining} greets seeds, {@code Rejoining} those who were known before,
 * {@code Departure} says goodbye; {@code Isolation} notices that nobody answers,
 * {@code Hearsay} keeps meshes apart.</dd>
 * <dt>A datagram is a parcel</dt>
 * <dd>What matters most goes into a {@code Parcel} first, until it is full: rumors, views
 * and publications alike.</dd>
 * <dt>Views are compared on one schedule, in two formats</dt>
 * <dd>{@code Reconciliation} says when: soon after a comparison of use, else ever later.
 * {@code ViewExchange} says what: full state and {@code LateNews} to the reference, to
 * others the ranges whose {@code ViewDigest} differs. {@code Agreement} tells people who
 * differs, and in what.</dd>
 * <dt>Publications run on top of membership</dt>
 * <dd>The package {@code publication} sees the {@code Underlay}, and {@code Freshness}
 * proves to it that something was said to this process. A <em>rumor</em> is what is said
 * of a member, a <em>change</em> what listeners hear of one, a <em>publication</em> what
 * an application says to all. The API and the reference's wire format call these
 * events.</dd>
 * <dt>Forgetting</dt>
 * <dd>{@code Forgetting} removes who is gone for long and leaves {@code Tombstones};
 * {@code Inquiry} asks those of whom somebody says that they live.</dd>
 * <dt>Time in which this node could not hear does not count</dt>
 * <dd>Every timer, datagram and wish passes the {@code Clock}, which notices pauses, puts
 * off judgements by their length, and ends all timers at the stop.</dd>
 * </dl>
 * The way of a datagram that comes in:
 * <ol>
 * <li>{@code node.NodeRun} gets its bytes from the socket.</li>
 * <li>{@code wire.DatagramCodec} opens it, and reads it by its {@code MessageKind}.</li>
 * <li>{@code SwimProtocol.receive} lets it pass the {@code Clock}.</li>
 * <li>{@code Inbox} drops what is of another mesh.</li>
 * <li>{@code Rumors} hears each rumor in it, and {@code MemberTable} adopts news.</li>
 * <li>{@code Dissemination} keeps those to pass them on.</li>
 * <li>{@code Inbox} hands a probe to {@code Relay}, an answer to {@code Probes}, views to
 * {@code Reconciliation}, publications to {@code Publications}.</li>
 * <li>A reply leaves as a {@code Parcel}, through {@code AddressValidation}.</li>
 * </ol>
 * The way of a publication:
 * <ol>
 * <li>{@code node.MembershipFacade.publish} encodes it, for the protocol's thread.</li>
 * <li>{@code SwimProtocol.publish} hands it to {@code publication.Publications}.</li>
 * <li>That numbers and keeps it, and has {@code Underlay} draw members and send.</li>
 * <li>It leaves through {@code AddressValidation} and {@code node.NodeRun}.</li>
 * <li>On the other side {@code Inbox} hands it to {@code Publications}.</li>
 * <li>That asks {@code Novelty} and {@code Freshness}, and tells news to a few more.</li>
 * <li>{@code NodeRun.heard} gives it to {@code node.PublishedEventDispatcher}.</li>
 * <li>A {@code node.ListenerThread} calls the application.</li>
 * </ol>
 */
@NullMarked
package io.membership.swim;

import org.jspecify.annotations.NullMarked;

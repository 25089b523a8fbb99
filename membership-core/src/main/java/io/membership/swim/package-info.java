/**
 * The protocol: a state machine without socket, thread, clock or randomness of its own.
 * Every input is a call of {@link io.membership.swim.SwimProtocol}, its {@code Inbox} or
 * its {@code Underlay}, every output leaves through
 * {@link io.membership.swim.Environment}. Programs use none of it, but for the few types
 * that {@code net.Platform} names. The classes in reading order:
 * <dl>
 * <dt>The whole</dt>
 * <dd>{@code SwimProtocol} says what a node does, {@code Parts} wires who does it;
 * {@code Inbox} receives each message, and the {@code MessageDispatcher} passes it to its
 * handler. The package {@code message} has what members say; {@code Abilities} knows who
 * understands how much of it, from each member's {@code Introduction}.</dd>
 * <dt>With extensions off a node is the reference</dt>
 * <dd>Every rule that knows better than the reference belongs to an extension, or asks
 * {@code MemberTable.isReference()}. The wire document lists them.</dd>
 * <dt>What is rare about a member stands in one object beside it</dt>
 * <dd>{@code MemberTable} decides what is news, and shows it as a {@code Sighting}.
 * {@code MemberStore} keeps what all members have, in little memory, with the
 * {@code Contact} of those that this node talked to; the rest is in {@code Notes}, which
 * go when the member goes. {@code Gone} has those who left or died, until
 * {@code Forgetting} leaves a tombstone, and then that. Of strangers only the
 * {@code Latest} are kept.</dd>
 * <dt>Whatever is wrong about this node takes a new incarnation</dt>
 * <dd>{@code Self} says what this node is, and refutes what others say otherwise: an
 * accusation, another payload, a predecessor, or a process with the same URI
 * ({@code DuplicateUriDetector}). {@code Departure} says goodbye.</dd>
 * <dt>A probe has a reason (SWIM §4.1)</dt>
 * <dd>Its turn, a word about it, a <em>doubt</em> (a failed call), one of the
 * {@code Lifelines} that broke, a wish. The reason says how a {@code Probe} begins and
 * whether silence counts; the rest is the same. An ACK goes to the {@code AckHandler},
 * which finds its probe in {@code Probes}. {@code Relay} is what a node does for the
 * probes of others, {@code Neighbours} what it does because hosts refuse only a few.</dd>
 * <dt>Nobody dies unheard (SWIM §4.2, Lifeguard)</dt>
 * <dd>A {@code Suspicion} owns its accusers, its time and its timer. {@code Witnesses}
 * and {@code Refusals} decide whether a closed port shortens that time. A node pings a
 * member itself before it declares or accepts its death ({@code DeathVerifier},
 * {@code FinalPings}), and a node that hears badly gives all more time
 * ({@code LocalHealth}). The way of a death:
 * <ol>
 * <li>{@code FailureDetector} probes whose turn it is ({@code ProbeSchedule},
 * {@code Ring}).</li>
 * <li>{@code Probe} gets no answer, knocks, and asks others, as {@code Paths}
 * advises.</li>
 * <li>{@code Helpers} hear nothing either, or were refused.</li>
 * <li>{@code FailureReporter} suspects the target. {@code Rumors} spreads that unless
 * this node may be the deaf one; with a broken lifeline and a closed port it reports a
 * crash.</li>
 * <li>{@code MemberTable} begins a {@code Suspicion}, which more accusers shorten.</li>
 * <li>Its time ends, and its final ping is unanswered; {@code FailureReporter} declares
 * the member dead.</li>
 * <li>{@code Rumors} spreads the death; {@code MemberTable} adopts it, and hands an event
 * to {@code node.NodeRun}.</li>
 * <li>{@code Listeners} queues it in an {@code EventDispatcher}, until the turn
 * ends.</li>
 * <li>{@code ListenerThread} calls each listener.</li>
 * <li>Spring's is a {@code TreePublisher}, which tells the beans.</li>
 * </ol>
 * </dd>
 * <dt>Rumors (SWIM §4.1, §4.2)</dt>
 * <dd>{@code Rumors} believes and passes on. {@code Dissemination} keeps what is worth
 * telling, and gossips it; {@code Messenger} lets it ride on probes. Deaths with
 * witnesses are flooded first, as {@code Obituaries}. All messages leave through
 * {@code AddressValidation}, which sends little to who has not answered yet. Its
 * {@code VerdictFilter} reports Tarantool members to each other as at most suspect, after
 * the {@code SuspicionVerifier} has excluded a partition.</dd>
 * <dt>Whoever may live and is not heard is asked</dt>
 * <dd>An {@code Asker} pings some at a time, and a {@code Backoff} doubles the pauses.
 * {@code Joining} asks seeds and whom this node knew before its start, {@code Admission}
 * whom a tombstone or a full table refused, {@code Hearsay} who may be of another mesh,
 * {@code Recollection} all after a long pause. {@code Isolation} notices that nobody
 * answers.</dd>
 * <dt>A datagram is a parcel</dt>
 * <dd>What matters most goes into a {@code Parcel} first, until it is full: rumors, views
 * and publications alike.</dd>
 * <dt>Views are compared on one schedule, in two formats</dt>
 * <dd>{@code Reconciliation} says when: soon after a comparison of use, else ever later.
 * {@code ViewExchange} says what: full state and {@code LateNews} to the reference, to
 * others the ranges whose {@code ViewDigest} differs. {@code Divergence} tells people who
 * differs, and in what.</dd>
 * <dt>Publications run on top of membership</dt>
 * <dd>The package {@code publication} sees the {@code Underlay}, and {@code Freshness}
 * proves to it that something was said to this process. A <em>rumor</em> is what is said
 * of a member, a <em>change</em> what listeners hear of one, a <em>publication</em> what
 * an application says to all. The API and the reference's wire format call these
 * events.</dd>
 * <dt>Time in which this node could not hear does not count</dt>
 * <dd>Every timer, datagram and wish passes the {@code Clock}, which notices pauses, puts
 * off judgements by their length, and ends all timers at the stop.</dd>
 * </dl>
 * The way of a datagram that comes in:
 * <ol>
 * <li>{@code node.NodeRun} gets its bytes. Invitations to lifelines end there.</li>
 * <li>{@code wire.DatagramCodec} opens it, and reads it by its {@code MessageKind}.</li>
 * <li>{@code Inbox.receive} lets it pass the {@code Clock}, and drops what is of another
 * mesh.</li>
 * <li>{@code Rumors} hears each rumor in it, and {@code MemberTable} adopts news.</li>
 * <li>{@code Dissemination} keeps those to pass them on.</li>
 * <li>{@code MessageDispatcher} hands a probe to {@code Relay}, an answer to
 * {@code AckHandler}, views to {@code Reconciliation}, publications to
 * {@code Publications}.</li>
 * <li>A reply leaves as a {@code Parcel}, through {@code AddressValidation}.</li>
 * </ol>
 * The way of an ACK, in its full or short form:
 * <ol>
 * <li>{@code Inbox} hears its rumors as always, a refutation too, and
 * {@code MessageDispatcher} decides what it answers: a challenge, another member's probe,
 * or one of this node.</li>
 * <li>{@code AckHandler.receive} finds the probe, and has all that is learned: address,
 * round trip, health, more time for a suspect, and whether views differ.</li>
 * <li>{@code Probe.close} cancels its timers, and tells who began it.</li>
 * <li>That is {@code FailureDetector.over} wherever silence would have counted.</li>
 * </ol>
 * Below the protocol, {@code node} only notes that the way carries.
 * <p>
 * The way of a publication:
 * <ol>
 * <li>{@code node.MembershipFacade.publish} encodes it, for the protocol's thread. In
 * Spring, {@code EventSender} calls that for a {@code @ClusterEvent}.</li>
 * <li>{@code publication.Publications.publish} numbers and keeps it, and sends it to
 * members at random, as a datagram like any other.</li>
 * <li>On the other side {@code MessageDispatcher} hands it to
 * {@code Publications.receive}, which drops what is known or old, and tells news to a few
 * more.</li>
 * <li>{@code node.NodeRun.deliver} queues it in {@code PublishedEventDispatcher}.</li>
 * <li>That calls each listener on the thread that it names.</li>
 * <li>Spring's is {@code EventReceiver}, which publishes a {@code RemoteEvent} to the
 * beans.</li>
 * </ol>
 */
@NullMarked
package io.membership.swim;

import org.jspecify.annotations.NullMarked;

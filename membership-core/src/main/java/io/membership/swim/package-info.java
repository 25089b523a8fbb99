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
 * what is worth telling, {@code Messenger} fills datagrams with it, {@code GossipRounds}
 * sends some between the probes. All messages leave through {@code AddressValidation},
 * which sends little to who has not answered yet.</dd>
 * <dt>Coming and going</dt>
 * <dd>{@code Joining} greets seeds, {@code Rejoining} those who were known before,
 * {@code Departure} says goodbye; {@code Isolation} notices that nobody answers,
 * {@code Hearsay} keeps meshes apart.</dd>
 * <dt>Comparing views</dt>
 * <dd>{@code AntiEntropy} exchanges full state, as the reference does.
 * {@code Reconciliation} compares the digests of {@code ViewDigest}, and
 * {@code RangeExchange} tells what differs, by the order of {@code HashedView}.</dd>
 * <dt>Published events</dt>
 * <dd>{@code PublishedEvents} says to all what the application publishes, within the
 * {@code EventBudget}, and {@code EventRepair} finds who missed it. {@code EventMemory}
 * decides what is news, by the ages of events; {@code EventMail} sends them.
 * {@code Freshness} proves that something was said to this process.</dd>
 * <dt>Forgetting</dt>
 * <dd>{@code Forgetting} removes who is gone for long and leaves {@code Tombstones};
 * {@code Inquiry} asks those of whom somebody says that they live.</dd>
 * <dt>Time in which this node could not hear does not count</dt>
 * <dd>Every timer, datagram and wish passes the {@code Clock}, which notices pauses, puts
 * off judgements by their length, and ends all timers at the stop.</dd>
 * </dl>
 */
@NullMarked
package io.membership.swim;

import org.jspecify.annotations.NullMarked;

package io.membership.swim;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.membership.Evidence;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.Rumor;
import io.membership.swim.gossip.AddressValidation;
import io.membership.swim.gossip.DeathVerifier;
import io.membership.swim.gossip.Dissemination;
import io.membership.swim.gossip.DuplicateUriDetector;
import io.membership.swim.gossip.ForeignClusterFilter;
import io.membership.swim.gossip.GossipHandler;
import io.membership.swim.gossip.LocalMember;
import io.membership.swim.gossip.MemberAdmission;
import io.membership.swim.gossip.PiggybackSender;
import io.membership.swim.gossip.PingQueue;
import io.membership.swim.gossip.SuspicionVerifier;
import io.membership.swim.probe.IcmpRefusalFilter;
import io.membership.swim.probe.LifelineMonitor;
import io.membership.swim.probe.ProbeRouting;
import io.membership.swim.probe.ProbeSchedule;
import io.membership.swim.probe.ReplayProtection;
import io.membership.swim.probe.InflightProbes;
import io.membership.swim.state.Capabilities;
import io.membership.swim.state.Environment;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberStore;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.Suspicion;
import io.membership.swim.sync.AntiEntropyScheduler;
import io.membership.swim.sync.DivergenceTracker;
import io.membership.swim.sync.PushPullExchange;

/**
 * Holds the basic state of one node, and constructs single protocol classes on top of it
 * for unit tests.
 */
public final class ProtocolFixture {

	private final Environment environment;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final PauseAwareClock clock;

	private final MemberTable table;

	private final Capabilities capabilities;

	private final AddressValidation addresses;

	public ProtocolFixture(Environment environment, Supplier<MembershipOptions> options, MemberUri self,
			NoOpListeners listeners) {
		this.environment = environment;
		this.options = options;
		this.health = new LocalHealth(this.environment, this.environment, this.options);
		this.clock = new PauseAwareClock(this.environment, this.environment, this.options, this.health, listeners);
		MemberStore members = new MemberStore();
		this.table = new MemberTable(this.environment, this.environment, this.environment, this.options, this.clock,
				members, self, listeners, listeners);
		this.capabilities = new Capabilities(this.environment, this.environment, this.environment, this.options,
				this.table);
		this.addresses = new AddressValidation(this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.capabilities, members,
				new SuspicionVerifier(options, this.clock, (member, onAnswered) -> {
				}), listeners);
	}

	/** Returns the components of a complete protocol, for tests in any package. */
	public static InflightProbes probesOf(SwimProtocol protocol) {
		return protocol.wiring().probes();
	}

	public LocalHealth health() {
		return this.health;
	}

	public PauseAwareClock clock() {
		return this.clock;
	}

	public MemberTable table() {
		return this.table;
	}

	public Capabilities capabilities() {
		return this.capabilities;
	}

	public AddressValidation addresses() {
		return this.addresses;
	}

	public Dissemination newDissemination() {
		return new Dissemination(this.environment, this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.capabilities, this.addresses);
	}

	public PiggybackSender newPiggybackSender(Dissemination dissemination) {
		return new PiggybackSender(this.health, this.table, this.capabilities, this.addresses, dissemination);
	}

	public ProbeRouting newProbeRouting(PiggybackSender messenger, IcmpRefusalFilter refusals) {
		return new ProbeRouting(this.environment, this.environment, this.options, this.health, this.table,
				this.capabilities, messenger, refusals);
	}

	public PingQueue newPingQueue(PingQueue.Pace pace, Predicate<MemberUri> isMissed, Consumer<MemberUri> ping) {
		return new PingQueue(this.environment, this.options, this.clock, pace, isMissed, ping);
	}

	public PushPullExchange newPushPullExchange() {
		return new PushPullExchange(this.environment, this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.capabilities, this.addresses);
	}

	public DivergenceTracker newDivergenceTracker(PushPullExchange exchange) {
		return new DivergenceTracker(this.environment, this.options, this.clock, this.table, this.capabilities,
				exchange);
	}

	public ProbeSchedule newProbeSchedule() {
		return new ProbeSchedule(this.environment, this.environment, this.options, this.table, this.addresses);
	}

	IcmpRefusalFilter newRefusalFilter(LifelineMonitor lifelines) {
		return new IcmpRefusalFilter(this.environment, this.environment, this.environment, this.options, this.table,
				this.capabilities, lifelines);
	}

	public DuplicateUriDetector newDuplicateUriDetector() {
		return new DuplicateUriDetector(this.environment, this.environment, this.options, this.table,
				this.capabilities);
	}

	public ReplayProtection newReplayProtection(LongSupplier roundTripNanos) {
		return new ReplayProtection(this.environment, this.environment, this.options, this.clock, this.table,
				this.capabilities, this.addresses, roundTripNanos);
	}

	public DeathVerifier newDeathVerifier(IcmpRefusalFilter refusals, Dissemination dissemination,
			DeathVerifier.Requests requests) {
		return new DeathVerifier(this.options, this.table, this.capabilities, refusals, dissemination, requests);
	}

	public ForeignClusterFilter newForeignClusterFilter(Dissemination dissemination, Consumer<MemberUri> contact) {
		return new ForeignClusterFilter(this.environment, this.environment, this.environment, this.options, this.clock,
				this.table, this.capabilities, dissemination, contact);
	}

	MemberAdmission newAdmission(Predicate<MemberUri> isSeed, BiConsumer<MemberUri, Consumer<ProbeResult>> ping,
			Runnable onAbilitiesChanged) {
		return new MemberAdmission(this.environment, this.environment, this.options, this.clock, this.table,
				this.capabilities, this.addresses, isSeed, ping, onAbilitiesChanged);
	}

	public GossipHandler newGossipHandler(Dissemination dissemination, LocalMember self, DeathVerifier verifier,
			ForeignClusterFilter foreignClusterFilter, MemberAdmission admission) {
		return new GossipHandler(this.clock, this.table, this.capabilities, dissemination, self, verifier,
				foreignClusterFilter, admission);
	}

	LifelineMonitor newLifelineMonitor() {
		return new LifelineMonitor(this.environment, this.options, this.clock, this.table, this.capabilities,
				this.addresses, (member, otherWatcher) -> {
				});
	}

	public LocalMember newLocalMember(Dissemination dissemination) {
		return new LocalMember(this.environment, this.environment, this.environment, this.options, this.health,
				this.table, this.capabilities, dissemination, newDuplicateUriDetector());
	}

	public AntiEntropyScheduler newAntiEntropyScheduler(Dissemination dissemination,
			BiConsumer<Rumor, Evidence> onRumor) {
		PushPullExchange exchange = newPushPullExchange();
		return new AntiEntropyScheduler(this.environment, this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.capabilities, dissemination, exchange, newDivergenceTracker(exchange),
				onRumor);
	}

	public Suspicion newSuspicion(MemberUri suspect) {
		return new Suspicion(this.environment, this.environment, this.options, this.clock, this.table, suspect,
				new NoOpListeners());
	}

}

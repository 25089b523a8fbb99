package io.membership.swim;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.ProbeResult;
import io.membership.message.ProbeData;
import io.membership.message.Rumor;

/**
 * Constructs and connects the protocol components of one node. It contains no protocol
 * rules. If a component must call one that is constructed later, it receives a listener
 * or callback that this class forwards.
 */
final class Parts {

	private final Environment environment;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final Clock clock;

	private final RunState runState;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final Dissemination dissemination;

	private final Messenger messenger;

	private final DuplicateUriDetector duplicates;

	private final Self self;

	private final Lifelines lifelines;

	private final Refusals refusals;

	private final DeathVerifier verifier;

	private final Joining joining;

	private final Admission admission;

	private final Rumors rumors;

	private final Isolation isolation;

	private final Forgetting forgetting;

	private final Departure departure;

	private final ViewExchange exchange;

	private final Divergence divergence;

	private final Reconciliation views;

	private final Recollection recollection;

	private final Paths paths;

	private final Probes probes;

	private final OneShotPinger pinger;

	private final FailureReporter reporter;

	private final Neighbours neighbours;

	private final FailureDetector detector;

	private final FinalPings finalPings;

	private final Relay relay;

	private final Underlay.Overlay publications;

	private final Inbox inbox;

	/**
	 * Constructs all components.
	 * @param options supplies the current options, which may change while the node runs
	 * @param selfUri this node's advertised URI
	 * @param overlay creates the protocol for published events
	 * @param onAbilitiesChanged runs when this node starts or stops comparing digests
	 */
	Parts(Environment environment, Supplier<MembershipOptions> options, MemberUri selfUri,
			Function<Underlay, Underlay.Overlay> overlay, Runnable onAbilitiesChanged) {
		this.environment = environment;
		this.options = options;
		this.health = new LocalHealth(environment, environment, options);
		this.clock = new Clock(environment, environment, options, this.health, new ClockListener());
		this.runState = new RunState(this.clock);
		MemberStore members = new MemberStore();
		this.table = new MemberTable(environment, environment, environment, options, this.clock, members, selfUri,
				new TableListener(), new SuspicionListener());
		this.abilities = new Abilities(environment, environment, environment, options, this.table);

		SuspicionVerifier suspicionVerifier = new SuspicionVerifier(options, this.clock, this::pingDirectly);
		this.addresses = new AddressValidation(environment, environment, options, this.clock, this.health, this.table,
				this.abilities, members, suspicionVerifier, this::validate);
		this.dissemination = new Dissemination(environment, environment, environment, options, this.clock, this.health,
				this.table, this.abilities, this.addresses);
		this.messenger = new Messenger(this.health, this.table, this.abilities, this.addresses, this.dissemination);
		this.duplicates = new DuplicateUriDetector(environment, environment, options, this.table, this.abilities);
		this.self = new Self(environment, environment, environment, options, this.health, this.table, this.abilities,
				this.dissemination, this.duplicates);
		this.lifelines = new Lifelines(environment, options, this.clock, this.table, this.abilities, this.addresses,
				this::lifelineBroke);
		this.refusals = new Refusals(environment, environment, environment, options, this.table, this.abilities,
				this.lifelines);
		this.verifier = new DeathVerifier(options, this.table, this.abilities, this.refusals, this.dissemination,
				new VerifierRequests());
		Hearsay hearsay = new Hearsay(environment, environment, environment, options, this.clock, this.table,
				this.abilities, this.dissemination, this::contact);
		this.joining = new Joining(environment, environment, options, this.clock, this.table, this::contactTrusted,
				this::broadcast);
		this.admission = new Admission(environment, environment, options, this.clock, this.table, this.abilities,
				this.addresses, this.joining::isSeed, this::ping, onAbilitiesChanged);
		this.rumors = new Rumors(this.clock, this.table, this.abilities, this.dissemination, this.self, this.verifier,
				hearsay, this.admission);

		this.isolation = new Isolation(environment, environment, this.table, this.joining);
		this.forgetting = new Forgetting(options, this.clock, this.table, this.abilities, this.rumors, this.joining);
		this.departure = new Departure(environment, options, this.table, this.abilities, this.rumors, this.joining);

		this.exchange = new ViewExchange(environment, environment, environment, options, this.clock, this.health,
				this.table, this.abilities, this.addresses);
		this.divergence = new Divergence(environment, options, this.clock, this.table, this.abilities, this.exchange);
		this.views = new Reconciliation(environment, environment, environment, options, this.clock, this.health,
				this.table, this.abilities, this.dissemination, this.exchange, this.divergence, this.rumors::hear);
		this.recollection = new Recollection(environment, options, this.clock, this.health, this.table,
				this.dissemination, this.views, this::contact);

		this.paths = new Paths(environment, environment, options, this.health, this.table, this.abilities,
				this.messenger, this.refusals);
		this.probes = new Probes(environment, this.table, this.abilities, this.addresses, this::newProbe);
		this.pinger = new OneShotPinger(environment, this.table, this.addresses, this.runState, this.probes,
				this.messenger);
		SelfProbes selfProbes = new SelfProbes(this.table);
		this.reporter = new FailureReporter(environment, options, this.health, this.table, this.abilities, this.rumors,
				this.messenger, this.refusals, selfProbes);
		this.neighbours = new Neighbours(environment, options, this.clock, this.table, this.abilities, this.probes,
				this::probeOnSameHost);
		ProbeSchedule schedule = new ProbeSchedule(environment, environment, options, this.table, this.addresses);
		this.detector = new FailureDetector(environment, options, this.clock, this.health, this.table, this.probes,
				this.verifier, this.refusals, this.joining, this.isolation, schedule, selfProbes, this.neighbours,
				this.reporter);
		this.finalPings = new FinalPings(this.health, this.table, this.probes, this.paths,
				this.verifier::finalPingUnanswered);
		this.relay = new Relay(environment, environment, options, this.clock, this.table, this.abilities,
				this.messenger, this.paths, this.views, this.probes);
		AckHandler acks = new AckHandler(environment, environment, environment, this.clock, this.health, this.table,
				this.abilities, this.addresses, this.probes, this.paths, this.isolation, this.views);
		Freshness freshness = new Freshness(environment, environment, options, this.clock, this.table, this.abilities,
				this.addresses, acks::roundTripNanos);

		this.publications = overlay.apply(new Underlay(environment, options, this.clock, this.table, this.abilities,
				this.addresses, this.runState, this.dissemination, freshness));
		MessageDispatcher dispatcher = new MessageDispatcher(environment, this.table, this.abilities, this.relay, acks,
				this.views, freshness, this.publications);
		this.inbox = new Inbox(environment, environment, options, this.health, this.table, this.addresses,
				this.runState, this.recollection, hearsay, this.duplicates, this.rumors, dispatcher);
	}

	private Probe newProbe(Probe.Reason reason, ProbeData data, Probe.Listener listener) {
		return new Probe(this.environment, this.environment, this.environment, this.options, this.clock, this.health,
				this.table, this.abilities, this.addresses, this.messenger, this.paths, this.views, this.probes, reason,
				data, listener);
	}

	// Callbacks to components that are constructed later

	private void contact(MemberUri uri) {
		this.pinger.contact(uri);
	}

	private void contactTrusted(MemberUri uri) {
		this.pinger.contactTrusted(uri);
	}

	private void ping(MemberUri uri, Consumer<ProbeResult> callback) {
		this.pinger.ping(uri, callback);
	}

	private void pingDirectly(MemberUri member, Runnable onAnswered) {
		this.pinger.pingVia(member, member, onAnswered);
	}

	private void validate(MemberUri address) {
		this.pinger.validate(address);
	}

	private void broadcast(int port) {
		this.pinger.broadcast(port);
	}

	private void lifelineBroke(MemberUri member, @Nullable MemberUri otherWatcher) {
		this.detector.lifelineBroke(member, otherWatcher);
	}

	private void probeOnSameHost(MemberUri member) {
		this.detector.probe(Probe.Reason.NEIGHBOUR, member);
	}

	// Accessors

	LocalHealth health() {
		return this.health;
	}

	Clock clock() {
		return this.clock;
	}

	RunState runState() {
		return this.runState;
	}

	MemberTable table() {
		return this.table;
	}

	Abilities abilities() {
		return this.abilities;
	}

	AddressValidation addresses() {
		return this.addresses;
	}

	Dissemination dissemination() {
		return this.dissemination;
	}

	DuplicateUriDetector duplicates() {
		return this.duplicates;
	}

	Self self() {
		return this.self;
	}

	Lifelines lifelines() {
		return this.lifelines;
	}

	DeathVerifier verifier() {
		return this.verifier;
	}

	Joining joining() {
		return this.joining;
	}

	Admission admission() {
		return this.admission;
	}

	Rumors rumors() {
		return this.rumors;
	}

	Isolation isolation() {
		return this.isolation;
	}

	Forgetting forgetting() {
		return this.forgetting;
	}

	Departure departure() {
		return this.departure;
	}

	Divergence divergence() {
		return this.divergence;
	}

	Reconciliation views() {
		return this.views;
	}

	Probes probes() {
		return this.probes;
	}

	OneShotPinger pinger() {
		return this.pinger;
	}

	FailureReporter reporter() {
		return this.reporter;
	}

	FailureDetector detector() {
		return this.detector;
	}

	FinalPings finalPings() {
		return this.finalPings;
	}

	Relay relay() {
		return this.relay;
	}

	Underlay.Overlay publications() {
		return this.publications;
	}

	Inbox inbox() {
		return this.inbox;
	}

	private final class ClockListener implements Clock.Listener {

		@Override
		public void paused(Duration pause) {
			Parts.this.recollection.paused(pause);
		}

		@Override
		public void awoke() {
			Parts.this.recollection.awoke();
		}

		@Override
		public void overslept() {
			Parts.this.recollection.overslept();
		}

	}

	private final class TableListener implements MemberTable.Listener {

		@Override
		public void believed(Rumor known) {
			Parts.this.addresses.believed(known);
			Parts.this.exchange.recordUpdate(known.uri());
		}

		@Override
		public void memberChanged() {
			Parts.this.lifelines.reconsider();
			Parts.this.admission.reconsider();
		}

		@Override
		public void answered(MemberUri target) {
			Parts.this.refusals.answered(target);
			Parts.this.verifier.answered(target);
		}

	}

	private final class SuspicionListener implements Suspicion.Listener {

		@Override
		public void accused(Suspicion suspicion) {
			Parts.this.neighbours.accused(suspicion);
		}

		@Override
		public boolean mayShortenSuspicion(MemberUri suspect) {
			return Parts.this.refusals.mayShortenSuspicion(suspect);
		}

		@Override
		public void expiring(MemberUri suspect) {
			Parts.this.finalPings.sendToSuspect(suspect);
		}

		@Override
		public void unrefuted(MemberUri suspect) {
			Parts.this.reporter.declareDead(suspect);
		}

	}

	private final class VerifierRequests implements DeathVerifier.Requests {

		@Override
		public void probe(Rumor rumor) {
			Parts.this.detector.confront(rumor);
		}

		@Override
		public void finalPing(Rumor rumor, boolean isShort) {
			Parts.this.finalPings.send(rumor, isShort);
		}

	}

}

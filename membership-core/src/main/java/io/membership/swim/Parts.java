package io.membership.swim;

import java.time.Duration;
import java.util.function.Function;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Rumor;

/**
 * The parts of one node's protocol, wired once, each after those that it is built on.
 * What a lower part finds reaches the higher ones here.
 */
final class Parts implements Part.Upcalls {

	final SwimProtocol protocol;

	final MemberTable table;

	final Dissemination dissemination;

	final Abilities abilities;

	final Confrontation confrontation;

	final Rumors rumors;

	final Self self;

	final Probes probes;

	final FailureDetector detector;

	final Lifelines lifelines;

	final Reconciliation views;

	final Relay relay;

	final Underlay.Overlay publications;

	final Inbox inbox;

	final Departure departure;

	final Forgetting forgetting;

	final Joining joining;

	final Admission admission;

	final Isolation isolation;

	final Clock clock;

	private final LocalHealth health;

	final AddressValidation addresses;

	final Recollection recollection;

	final Hearsay hearsay;

	final Freshness freshness;

	Parts(SwimProtocol protocol, Environment environment, MemberUri self,
			Function<Underlay, Underlay.Overlay> overlay) {
		this.protocol = protocol;
		Part.Context context = Part.Context.of(environment, protocol::options, self, this);
		this.clock = context.clock();
		this.health = context.health();
		this.addresses = context.addresses();
		this.table = context.table();
		this.dissemination = new Dissemination(context);
		this.abilities = context.abilities();
		this.self = new Self(context, this.dissemination);
		this.confrontation = new Confrontation(context, this::confront);
		this.hearsay = new Hearsay(context, this.dissemination, protocol::greet);
		this.joining = new Joining(context, protocol::greetNamed, protocol::broadcast);
		this.admission = new Admission(context, this.joining::isSeed, protocol::ask, protocol::reconsiderAbilities);
		this.rumors = new Rumors(context, this.dissemination, this.self, this.confrontation, this.hearsay,
				this.admission);
		this.isolation = new Isolation(context, this.joining);
		this.forgetting = new Forgetting(context, this.rumors, this.joining);
		this.departure = new Departure(context, this.rumors, this.joining);
		Messenger messenger = new Messenger(context, this.dissemination);
		this.views = new Reconciliation(context, this.dissemination, this.rumors::hear);
		this.recollection = new Recollection(context, this.dissemination, this.views, protocol::greet);
		Paths paths = new Paths(context, messenger);
		this.probes = new Probes(context, messenger, paths, this.isolation, this.views);
		this.detector = new FailureDetector(context, this.rumors, this.probes, this.confrontation, this.joining,
				this.isolation);
		this.lifelines = new Lifelines(context, this.detector::severed);
		this.relay = new Relay(context, messenger, paths, this.views, this.probes);
		this.freshness = new Freshness(context, this.probes);
		this.publications = overlay.apply(new Underlay(context, this));
		this.inbox = new Inbox(context, this);
	}

	private void confront(Rumor word) {
		this.detector.confront(word);
	}

	@Override
	public void paused(Duration pause) {
		this.table.suspicions().forEach((suspicion) -> suspicion.extend(pause));
	}

	@Override
	public void awoke() {
		this.dissemination.forgetAll((rumor) -> rumor.status() == MemberStatus.SUSPECT);
		this.table.suspicions()
			.stream()
			.limit(Probes.MOST_AT_ONCE / this.health.multiplier())
			.forEach((suspicion) -> this.protocol.greet(suspicion.suspect()));
	}

	@Override
	public void accused(Suspicion suspicion) {
		this.detector.neighbours.accused(suspicion);
	}

	@Override
	public void unrefuted(MemberUri suspect) {
		this.detector.declareDead(suspect);
	}

	@Override
	public void overslept() {
		this.recollection.begin();
	}

	@Override
	public void validate(MemberUri address) {
		this.probes.create(Probe.Reason.VALIDATION, address, (probe, result) -> {
		}).begin();
	}

	@Override
	public void ping(MemberUri member, Runnable onAnswered) {
		this.protocol.call(member, member, onAnswered);
	}

	@Override
	public void believed(Rumor known) {
		this.addresses.believed(known);
		this.views.believed(known.uri());
	}

	@Override
	public void memberChanged() {
		this.lifelines.reconsider();
		this.admission.reconsider();
	}

}

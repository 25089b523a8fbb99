package io.membership.swim;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Rumor;
import org.jspecify.annotations.Nullable;

/**
 * The parts of one node's protocol, wired once, each after those that it is built on.
 * What a lower part finds reaches the higher ones here.
 */
final class Parts implements Part.Upcalls, DeathVerifier.Requests {

	final SwimProtocol protocol;

	final MemberTable table;

	final Dissemination dissemination;

	final Abilities abilities;

	final DeathVerifier verifier;

	final FinalPings finalPings;

	private final Refusals refusals;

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
		this.lifelines = new Lifelines(context, this::lifelineBroke);
		this.refusals = new Refusals(context, this.lifelines);
		this.verifier = new DeathVerifier(context, this.lifelines, this.refusals, this.dissemination, this);
		this.hearsay = new Hearsay(context, this.dissemination, protocol::greet);
		this.joining = new Joining(context, protocol::greetNamed, protocol::broadcast);
		this.admission = new Admission(context, this.joining::isSeed, protocol::ask, protocol::reconsiderAbilities);
		this.rumors = new Rumors(context, this.dissemination, this.self, this.verifier, this.hearsay, this.admission);
		this.isolation = new Isolation(context, this.joining);
		this.forgetting = new Forgetting(context, this.rumors, this.joining);
		this.departure = new Departure(context, this.rumors, this.joining);
		Messenger messenger = new Messenger(context, this.dissemination);
		this.views = new Reconciliation(context, this.dissemination, this.rumors::hear);
		this.recollection = new Recollection(context, this.dissemination, this.views, protocol::greet);
		Paths paths = new Paths(context, messenger, this.refusals);
		this.probes = new Probes(context, messenger, paths, this.isolation, this.views);
		this.detector = new FailureDetector(context, this.rumors, this.probes, this.verifier, this.refusals,
				this.joining, this.isolation);
		this.finalPings = new FinalPings(context, this.probes, paths, this.verifier::finalPingUnanswered);
		this.relay = new Relay(context, messenger, paths, this.views, this.probes);
		this.freshness = new Freshness(context, this.probes);
		this.publications = overlay.apply(new Underlay(context, this));
		this.inbox = new Inbox(context, this);
	}

	private void lifelineBroke(MemberUri member, @Nullable MemberUri otherWatcher) {
		if (Probe.isLiving(this.table.get(member))) {
			this.refusals.lifelineBroke(member);
			this.detector.severed(member, otherWatcher);
			this.verifier.lifelineBroke(member);
		}
	}

	@Override
	public void probe(Rumor rumor) {
		this.detector.confront(rumor);
	}

	@Override
	public void finalPing(Rumor rumor, boolean isShort) {
		this.finalPings.send(rumor, isShort);
	}

	@Override
	public boolean mayShortenSuspicion(MemberUri suspect) {
		return this.refusals.mayShortenSuspicion(suspect);
	}

	@Override
	public void answered(MemberUri target) {
		this.refusals.answered(target);
		this.verifier.answered(target);
	}

	@Override
	public void expiring(MemberUri suspect) {
		this.finalPings.send(Objects.requireNonNull(this.table.get(suspect)), false);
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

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

/**
 * Holds the basic state of one node, and constructs single protocol classes on top of it
 * for unit tests.
 */
final class ProtocolFixture {

	private final Environment environment;

	private final Supplier<MembershipOptions> options;

	private final LocalHealth health;

	private final Clock clock;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	ProtocolFixture(Environment environment, Supplier<MembershipOptions> options, MemberUri self, Unwired listeners) {
		this.environment = environment;
		this.options = options;
		this.health = new LocalHealth(this.environment, this.environment, this.options);
		this.clock = new Clock(this.environment, this.environment, this.options, this.health, listeners);
		MemberStore members = new MemberStore();
		this.table = new MemberTable(this.environment, this.environment, this.environment, this.options, this.clock,
				members, self, listeners, listeners);
		this.abilities = new Abilities(this.environment, this.environment, this.environment, this.options, this.table);
		this.addresses = new AddressValidation(this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.abilities, members,
				new SuspicionVerifier(options, this.clock, (member, onAnswered) -> {
				}), listeners);
	}

	/** Returns the components of a complete protocol, for tests in any package. */
	static Parts partsOf(SwimProtocol protocol) {
		return protocol.parts();
	}

	LocalHealth health() {
		return this.health;
	}

	Clock clock() {
		return this.clock;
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

	Dissemination newDissemination() {
		return new Dissemination(this.environment, this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.abilities, this.addresses);
	}

	Messenger newMessenger(Dissemination dissemination) {
		return new Messenger(this.health, this.table, this.abilities, this.addresses, dissemination);
	}

	Paths newPaths(Messenger messenger, Refusals refusals) {
		return new Paths(this.environment, this.environment, this.options, this.health, this.table, this.abilities,
				messenger, refusals);
	}

	Asker newAsker(Asker.Pace pace, Predicate<MemberUri> isMissed, Consumer<MemberUri> ping) {
		return new Asker(this.environment, this.options, this.clock, pace, isMissed, ping);
	}

	ViewExchange newViewExchange() {
		return new ViewExchange(this.environment, this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.abilities, this.addresses);
	}

	Divergence newDivergence(ViewExchange exchange) {
		return new Divergence(this.environment, this.options, this.clock, this.table, this.abilities, exchange);
	}

	ProbeSchedule newProbeSchedule() {
		return new ProbeSchedule(this.environment, this.environment, this.options, this.table, this.addresses);
	}

	Refusals newRefusals(Lifelines lifelines) {
		return new Refusals(this.environment, this.environment, this.environment, this.options, this.table,
				this.abilities, lifelines);
	}

	DuplicateUriDetector newDuplicateUriDetector() {
		return new DuplicateUriDetector(this.environment, this.environment, this.options, this.table, this.abilities);
	}

	Freshness newFreshness(LongSupplier roundTripNanos) {
		return new Freshness(this.environment, this.environment, this.options, this.clock, this.table, this.abilities,
				this.addresses, roundTripNanos);
	}

	DeathVerifier newDeathVerifier(Refusals refusals, Dissemination dissemination, DeathVerifier.Requests requests) {
		return new DeathVerifier(this.options, this.table, this.abilities, refusals, dissemination, requests);
	}

	Hearsay newHearsay(Dissemination dissemination, Consumer<MemberUri> greet) {
		return new Hearsay(this.environment, this.environment, this.environment, this.options, this.clock, this.table,
				this.abilities, dissemination, greet);
	}

	Admission newAdmission(Predicate<MemberUri> isSeed, BiConsumer<MemberUri, Consumer<ProbeResult>> ping,
			Runnable onAbilitiesChanged) {
		return new Admission(this.environment, this.environment, this.options, this.clock, this.table, this.abilities,
				this.addresses, isSeed, ping, onAbilitiesChanged);
	}

	Rumors newRumors(Dissemination dissemination, Self self, DeathVerifier verifier, Hearsay hearsay,
			Admission admission) {
		return new Rumors(this.clock, this.table, this.abilities, dissemination, self, verifier, hearsay, admission);
	}

	Lifelines newLifelines() {
		return new Lifelines(this.environment, this.options, this.clock, this.table, this.abilities, this.addresses,
				(member, otherWatcher) -> {
				});
	}

	Self newSelf(Dissemination dissemination) {
		return new Self(this.environment, this.environment, this.environment, this.options, this.health, this.table,
				this.abilities, dissemination, newDuplicateUriDetector());
	}

	Reconciliation newReconciliation(Dissemination dissemination, BiConsumer<Rumor, Evidence> onRumor) {
		ViewExchange exchange = newViewExchange();
		return new Reconciliation(this.environment, this.environment, this.environment, this.options, this.clock,
				this.health, this.table, this.abilities, dissemination, exchange, newDivergence(exchange), onRumor);
	}

	Suspicion newSuspicion(MemberUri suspect) {
		return new Suspicion(this.environment, this.environment, this.options, this.clock, this.table, suspect,
				new Unwired());
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;

/**
 * Listeners that ignore every call, for classes that are tested alone.
 */
class Unwired implements Clock.Listener, MemberTable.Listener, Suspicion.Listener, AddressValidation.Listener {

	/** Returns a fixture in which every address is already validated. */
	static ProtocolFixture context(Environment environment, Supplier<MembershipOptions> options, MemberUri self) {
		ProtocolFixture context = new ProtocolFixture(environment, options, self, new Unwired());
		context.addresses().trustAll();
		return context;
	}

	static Refusals refusals(ProtocolFixture context) {
		return context.newRefusals(context.newLifelines());
	}

	/** Returns a verifier whose pings and probes are never sent. */
	static DeathVerifier verifier(ProtocolFixture context, Dissemination dissemination) {
		return context.newDeathVerifier(refusals(context), dissemination, new DeathVerifier.Requests() {

			@Override
			public void probe(Rumor rumor) {
			}

			@Override
			public void finalPing(Rumor rumor, boolean isCrashProven) {
			}

		});
	}

	@Override
	public void paused(Duration pause) {
	}

	@Override
	public void awoke() {
	}

	@Override
	public void overslept() {
	}

	@Override
	public void validate(MemberUri address) {
	}

	@Override
	public void believed(Rumor known) {
	}

	@Override
	public void memberChanged() {
	}

	@Override
	public void accused(Suspicion suspicion) {
	}

	@Override
	public boolean mayShortenSuspicion(MemberUri suspect) {
		return true;
	}

	@Override
	public void answered(MemberUri target) {
	}

	@Override
	public void expiring(MemberUri suspect) {
	}

	@Override
	public void unrefuted(MemberUri suspect) {
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;

/**
 * For parts that are tested alone: nobody is told what they find.
 */
class Unwired implements Part.Upcalls {

	/** Returns a context in which no address has to answer first. */
	static Part.Context context(Environment environment, Supplier<MembershipOptions> options, MemberUri self) {
		Part.Context context = Part.Context.of(environment, options, self, new Unwired());
		context.addresses().trustAll();
		return context;
	}

	static Refusals refusals(Part.Context context) {
		return new Refusals(context, lifelines(context));
	}

	/** Returns a verifier whose pings and probes are never sent. */
	static DeathVerifier verifier(Part.Context context, Dissemination dissemination) {
		return new DeathVerifier(context, lifelines(context), refusals(context), dissemination,
				new DeathVerifier.Requests() {

					@Override
					public void probe(Rumor rumor) {
					}

					@Override
					public void finalPing(Rumor rumor, boolean isCrashProven) {
					}

				});
	}

	private static Lifelines lifelines(Part.Context context) {
		return new Lifelines(context, (member, otherWatcher) -> {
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
	public void ping(MemberUri member, Runnable onAnswered) {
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

package io.membership.swim;

import java.time.Duration;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.packet.Rumor;
import io.membership.swim.gossip.AmplificationLimiter;
import io.membership.swim.gossip.DeathVerifier;
import io.membership.swim.gossip.RumorDisseminator;
import io.membership.swim.state.CrashEvidence;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.ProtocolEnvironment;
import io.membership.swim.state.Suspicion;

/**
 * Listeners that ignore every call, for classes that are tested alone.
 */
public class NoOpListeners
		implements PauseAwareClock.Listener, MemberTable.Listener, Suspicion.Listener, AmplificationLimiter.Listener {

	/** Returns a fixture in which every address is already validated. */
	public static ProtocolFixture fixture(ProtocolEnvironment environment, Supplier<MembershipOptions> options,
			MemberUri self) {
		ProtocolFixture fixture = new ProtocolFixture(environment, options, self, new NoOpListeners());
		fixture.addresses().disableValidation();
		return fixture;
	}

	public static CrashEvidence crashEvidence(ProtocolFixture fixture) {
		return fixture.newCrashEvidence();
	}

	/** Returns a verifier whose pings and probes are never sent. */
	public static DeathVerifier verifier(ProtocolFixture fixture, RumorDisseminator dissemination) {
		return fixture.newDeathVerifier(crashEvidence(fixture), dissemination, new DeathVerifier.VerificationPinger() {

			@Override
			public void probe(Rumor rumor) {
			}

			@Override
			public void finalPing(Rumor rumor, boolean isCrashProven) {
			}

		});
	}

	@Override
	public void onPause(Duration pause) {
	}

	@Override
	public void onMissedPeriod() {
	}

	@Override
	public void onLongPause() {
	}

	@Override
	public void validate(MemberUri address) {
	}

	@Override
	public void onRumorApplied(Rumor known) {
	}

	@Override
	public void onMemberChanged() {
	}

	@Override
	public void onConfirmed(Suspicion suspicion) {
	}

	@Override
	public boolean mayShortenSuspicion(MemberUri suspect) {
		return true;
	}

	@Override
	public void onAck(MemberUri target) {
	}

	@Override
	public void onExpiring(MemberUri suspect) {
	}

	@Override
	public void onExpired(MemberUri suspect) {
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Ability;
import io.membership.message.Supplement;

import static io.membership.swim.Samples.EVIDENCE;
import static io.membership.swim.Samples.rumor;
import static io.membership.swim.VirtualMesh.uri;

/**
 * Provides the member table, lifelines (idle TCP connections for crash detection) and
 * ICMP refusals of the node {@code uri(1)}, for tests that call one class of the failure
 * detector directly. No packet is delivered. The random seed is 1.
 */
final class DetectorFixture {

	static final MemberUri SELF = uri(1);

	final VirtualEnvironment environment = VirtualEnvironment.lonely();

	private final Map<MemberUri, LifelineListener> listeners = this.environment.withLifelines();

	MembershipOptions options = MembershipOptions.DEFAULTS;

	final ProtocolFixture context;

	final MemberTable table;

	final Lifelines lifelines;

	final Refusals refusals;

	DetectorFixture() {
		this(new Unwired());
	}

	DetectorFixture(Unwired listeners) {
		this.context = new ProtocolFixture(this.environment, () -> this.options, SELF, listeners);
		this.context.addresses().trustAll();
		this.table = this.context.table();
		this.lifelines = this.context.newLifelines();
		this.refusals = this.context.newRefusals(this.lifelines);
		add(SELF);
		this.lifelines.begin();
	}

	/** Adds alive members that can send a NACK. */
	void add(MemberUri... members) {
		for (MemberUri member : members) {
			set(member, MemberStatus.ALIVE, 1);
			this.table.learn(member, Ability.NEGATIVE_ACKS.bit());
		}
	}

	void set(MemberUri member, MemberStatus status, long incarnation) {
		this.table.adopt(rumor(member, status, incarnation), EVIDENCE);
	}

	Suspicion suspect(MemberUri member, List<MemberUri> accusers, List<MemberUri> refused) {
		this.table.adopt(rumor(member, MemberStatus.SUSPECT, 1).with(Supplement.ofAccusers(accusers, refused)),
				EVIDENCE);
		return this.table.suspicionOf(member);
	}

	/** Opens a lifeline to the member. A node opens no more than four lifelines. */
	void openLifeline(MemberUri member) {
		this.table.learn(member, Ability.NEGATIVE_ACKS.bit() | Ability.LIFELINES.bit());
		this.lifelines.begin();
		this.listeners.get(member).opened();
	}

	/** Breaks the lifeline to the member without notifying the class under test. */
	void breakLifeline(MemberUri member) {
		this.listeners.get(member).over(true);
	}

	void advance(Duration duration) {
		this.environment.time().advance(duration);
	}

}

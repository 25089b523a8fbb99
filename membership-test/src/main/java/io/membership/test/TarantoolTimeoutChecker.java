package io.membership.test;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.Membership;
import org.jspecify.annotations.Nullable;

/**
 * Checks that Java members do not shorten Tarantool's suspect timeout in a mixed cluster
 * (docs/tarantool.md). A Tarantool member must not see another Tarantool member dead
 * earlier than it could in a cluster without Java members.
 * <p>
 * Without Java members, every death starts the same way: one member suspects the subject
 * for the whole timeout and then declares that incarnation dead. The other members accept
 * the death immediately, even if the gossip arrives late or they can reach the subject. A
 * {@code DEAD} event at a Tarantool member is therefore a violation unless the suspicion
 * of that incarnation has timed out at some Tarantool member. This rule holds under every
 * fault, even if the subject has really crashed.
 * <p>
 * A URI that a Java member has used is not checked, because the death may refer to the
 * Java process.
 */
final class TarantoolTimeoutChecker implements GuaranteeChecker {

	/**
	 * The suspect timeout of the Tarantool members, which is the default of Tarantool
	 * Cartridge.
	 */
	static final Duration SUSPECT_TIMEOUT = Duration.ofSeconds(20);

	private final FaultScenarioCluster cluster;

	private final Set<MemberUri> javaUris = new HashSet<>();

	private final Set<Verdict> verdicts = new HashSet<>();

	/**
	 * The description of the first violation. It is stored and thrown later, because a
	 * node catches exceptions from its listeners.
	 */
	private @Nullable String violation;

	TarantoolTimeoutChecker(FaultScenarioCluster cluster) {
		this.cluster = cluster;
	}

	@Override
	public void attach(FaultScenarioNode node) {
		attachDuplicate(node, node.membership());
	}

	@Override
	public void attachDuplicate(FaultScenarioNode original, Membership duplicate) {
		if (original.isTarantool()) {
			Map<MemberUri, Duration> suspectedAt = new HashMap<>();
			duplicate.subscribe((event) -> {
				if (event instanceof MemberStatusChangedEvent change) {
					onChange(original, suspectedAt, change);
				}
			});
		}
	}

	@Override
	public void onStarted(FaultScenarioNode node) {
		if (!node.isTarantool()) {
			this.javaUris.add(node.uri());
		}
	}

	private void onChange(FaultScenarioNode observer, Map<MemberUri, Duration> suspectedAt,
			MemberStatusChangedEvent change) {
		MemberUri subject = change.member().uri();
		Duration now = this.cluster.now();
		Duration since = (change.status() == MemberStatus.SUSPECT) ? suspectedAt.put(subject, now)
				: suspectedAt.remove(subject);
		if (change.status() != MemberStatus.DEAD || this.javaUris.contains(subject)) {
			return;
		}
		Verdict verdict = new Verdict(subject, change.member().incarnation());
		if (change.evidence().cause() == Evidence.Cause.SUSPICION_TIMED_OUT && since != null
				&& now.minus(since).compareTo(SUSPECT_TIMEOUT) >= 0) {
			this.verdicts.add(verdict);
		}
		if (!this.verdicts.contains(verdict) && this.violation == null) {
			this.violation = "Tarantool: %s sees %s dead at %s, although no Tarantool member has suspected it for %s: %s"
				.formatted(observer, subject, now, SUSPECT_TIMEOUT, change.evidence());
		}
	}

	@Override
	public void checkInvariants() {
		if (this.violation != null) {
			throw this.cluster.failure(this.violation);
		}
	}

	private record Verdict(MemberUri subject, long incarnation) {
	}

}

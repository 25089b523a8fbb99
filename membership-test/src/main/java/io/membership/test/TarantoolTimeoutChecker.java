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
 * Checks that Java members never cause a Tarantool member to see another Tarantool member
 * dead before Tarantool's own suspect timeout has expired (docs/tarantool.md).
 * <p>
 * In a cluster of only Tarantool members, every death has the same origin: a member
 * suspects the subject for the whole timeout and then declares that incarnation dead. The
 * other members accept this verdict immediately, even if it arrives late or they can
 * reach the subject. A {@code DEAD} event at a Tarantool member is therefore a violation
 * if no Tarantool member has reached that verdict. This also applies to crashed subjects,
 * and under every fault. A URI that a Java member has ever used is exempt, because the
 * verdict may refer to that process.
 */
final class TarantoolTimeoutChecker implements GuaranteeChecker {

	/** The default of Tarantool Cartridge. */
	static final Duration SUSPECT_TIMEOUT = Duration.ofSeconds(20);

	private final ScenarioCluster cluster;

	private final Set<MemberUri> javaUris = new HashSet<>();

	private final Set<Verdict> verdicts = new HashSet<>();

	/**
	 * The first violation. A listener cannot throw it, because the node would catch it.
	 */
	private @Nullable String violation;

	TarantoolTimeoutChecker(ScenarioCluster cluster) {
		this.cluster = cluster;
	}

	@Override
	public void attach(ScenarioNode node) {
		attachDuplicate(node, node.membership());
	}

	@Override
	public void attachDuplicate(ScenarioNode original, Membership duplicate) {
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
	public void onStarted(ScenarioNode node) {
		if (!node.isTarantool()) {
			this.javaUris.add(node.uri());
		}
	}

	private void onChange(ScenarioNode observer, Map<MemberUri, Duration> suspectedAt,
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

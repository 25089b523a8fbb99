package io.membership.test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.membership.MemberRemovedEvent;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.MembershipEvent;
import org.jspecify.annotations.Nullable;

/**
 * Checks the accuracy guarantee: two running members that use protocol extensions and can
 * reach each other never declare each other dead, regardless of faults at other members.
 * Every {@code DEAD} event is checked.
 * <p>
 * The event is a violation if the observer has seen this process of the subject alive,
 * and the two had {@linkplain ReachabilityHistory a path in both directions} from one
 * protocol period before the accusation until the event. The accusation is the observer's
 * {@code
 * SUSPECT} event, or the {@code DEAD} event itself if there was no suspicion. The extra
 * period covers a probe that was in flight when a fault between the two ended.
 */
final class AccuracyChecker implements GuaranteeChecker {

	private final ScenarioCluster cluster;

	/**
	 * The time since which each member has run with its current URI and with extensions.
	 */
	private final Map<ScenarioNode, Duration> coveredSince = new HashMap<>();

	/**
	 * The first violation. A listener cannot throw it, because the node would catch it.
	 */
	private @Nullable String violation;

	AccuracyChecker(ScenarioCluster cluster) {
		this.cluster = cluster;
	}

	@Override
	public void attach(ScenarioNode node) {
		Map<MemberUri, Observation> seen = new HashMap<>();
		node.membership().subscribe((event) -> onEvent(node, seen, event));
	}

	@Override
	public void onStarted(ScenarioNode node) {
		this.coveredSince.put(node, this.cluster.now());
	}

	@Override
	public void onExtensionsEnabled(ScenarioNode node) {
		this.coveredSince.put(node, this.cluster.now());
	}

	private void onEvent(ScenarioNode observer, Map<MemberUri, Observation> seen, MembershipEvent event) {
		MemberUri uri = event.member().uri();
		MemberStatus status = event.member().status();
		if (event instanceof MemberRemovedEvent) {
			seen.remove(uri);
		}
		else if (status == MemberStatus.ALIVE) {
			seen.put(uri, new Observation(event.member().bootId(), null));
		}
		else if (event instanceof MemberStatusChangedEvent change) {
			Observation last = seen.remove(uri);
			if (last != null && status == MemberStatus.SUSPECT) {
				seen.put(uri, new Observation(last.bootId(), this.cluster.now()));
			}
			else if (last != null && status == MemberStatus.DEAD && this.violation == null) {
				check(observer, last, change);
			}
		}
	}

	private void check(ScenarioNode observer, Observation last, MemberStatusChangedEvent death) {
		List<ScenarioNode> subjects = this.cluster.running(death.member().uri());
		// Two processes with one URI receive each other's packets
		if (subjects.size() != 1 || subjects.contains(observer)
				|| !this.cluster.running(observer.uri()).equals(List.of(observer))) {
			return;
		}
		ScenarioNode subject = subjects.get(0);
		Duration accusedAt = (last.suspectedAt() != null) ? last.suspectedAt() : this.cluster.now();
		Duration since = accusedAt.minus(observer.options().protocolPeriod());
		if (isCovered(observer, since) && isCovered(subject, since) && last.mayBeOf(subject)
				&& this.cluster.reachability().isMutual(observer, subject, since)) {
			this.violation = "Accuracy: %s sees %s dead at %s, although they have reached each other since %s: %s"
				.formatted(observer, subject, this.cluster.now(), since, death.evidence());
		}
	}

	private boolean isCovered(ScenarioNode node, Duration since) {
		Duration covered = this.coveredSince.get(node);
		return covered != null && covered.compareTo(since) <= 0 && !node.options().extensions().isEmpty();
	}

	@Override
	public void checkInvariants() {
		if (this.violation != null) {
			throw this.cluster.failure(this.violation);
		}
	}

	/**
	 * An observer's last observation of a member that it has seen alive.
	 *
	 * @param bootId the ID of the observed process, if the member announces one
	 * @param suspectedAt the start of the current suspicion, or {@code null} if the
	 * member is not suspected
	 */
	private record Observation(@Nullable Long bootId, @Nullable Duration suspectedAt) {

		boolean mayBeOf(ScenarioNode process) {
			return this.bootId == null || this.bootId.equals(process.membership().myself().bootId());
		}

	}

}

package io.membership.ownership;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.membership.Evidence;
import io.membership.MemberStatus;
import io.membership.MemberStatusChangedEvent;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipObserver;
import io.membership.Ownership;
import io.membership.swim.Environment;
import io.membership.swim.SwimProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link Ownership} of each job on one node, together with the state that all
 * jobs share: the candidates, this node's weights, and whether its member list is
 * current. Thread-safe.
 */
public final class SharedWork implements MembershipObserver {

	/**
	 * How long a node waits for other members at startup before it claims keys alone.
	 */
	private static final Duration SEARCH = Duration.ofSeconds(10);

	private final Membership node;

	private final LongSupplier nanoTime;

	private final BooleanSupplier isReliable;

	private final Candidates candidates = new Candidates();

	private final Map<String, Work> works = new ConcurrentHashMap<>();

	/** This node's weight in each job, by job id. */
	private final Map<Integer, Integer> weights = new HashMap<>();

	/**
	 * The time from which this node's member list is considered current. It is reset when
	 * the node starts, joins a cluster or resumes from a pause.
	 */
	private volatile long awareSinceNanos;

	/** Whether this node has not seen another member since it started. */
	private volatile boolean alone;

	/**
	 * Whether this node expects other members, for example from seeds, and has not found
	 * any yet.
	 */
	private volatile boolean searching;

	private volatile @Nullable RollCall rollCall;

	/**
	 * Creates an empty registry.
	 * @param nanoTime the monotonic clock
	 * @param isReliable returns whether the node is running, is not paused, and is the
	 * only process with its URI
	 */
	public SharedWork(Membership node, LongSupplier nanoTime, BooleanSupplier isReliable) {
		this.node = node;
		this.nanoTime = nanoTime;
		this.isReliable = isReliable;
	}

	/**
	 * Returns the ownership of a job, creating it on first use.
	 * @param name the job name
	 * @return always the same instance for a name
	 */
	public Ownership get(String name) {
		return this.works.computeIfAbsent(name, (added) -> new Work(this, added));
	}

	/**
	 * Returns the names of all registered jobs.
	 * @return the sorted names
	 */
	public List<String> names() {
		return this.works.keySet().stream().sorted().toList();
	}

	/**
	 * Returns the owner of a key without registering the job.
	 * @param name the job name
	 * @param key any string
	 * @return the owner, or empty if there is none
	 */
	public Optional<MemberUri> owner(String name, String key) {
		Work known = this.works.get(name);
		return ((known != null) ? known : new Work(this, name)).owner(key);
	}

	/**
	 * Resets the state when the node starts.
	 * @param isSearching whether the node expects to find other members
	 * @param environment the environment of the new protocol instance
	 * @param protocol the new protocol instance, which has not started yet
	 */
	public void begin(boolean isSearching, Environment environment, SwimProtocol protocol) {
		this.candidates.clear();
		this.works.values().forEach((work) -> work.answered(this.nanoTime.getAsLong()));
		this.rollCall = new RollCall(this, environment, protocol);
		this.alone = true;
		this.searching = isSearching;
		this.awareSinceNanos = this.nanoTime.getAsLong() + (isSearching ? SEARCH.toNanos() : 0);
	}

	/**
	 * Clears the candidates when the node stops, because a stopped node receives no
	 * updates and cannot determine owners.
	 */
	public void end() {
		this.rollCall = null;
		this.candidates.clear();
	}

	/**
	 * Applies a membership event. Must be called on the protocol thread.
	 * @param event the event
	 */
	public void changed(MembershipEvent event) {
		long now = this.nanoTime.getAsLong();
		boolean isMyself = event.member().uri().equals(self());
		if (this.alone && !isMyself && event.member().status() != MemberStatus.LEFT) {
			foundOthers(now);
		}
		else if (isCatchingUp(event) && !this.alone && now - this.awareSinceNanos < handOverNanos()) {
			this.awareSinceNanos = now;
		}
		this.candidates.change(event, now, handOverNanos());
		if (isMyself && event.member().status() == MemberStatus.LEFT) {
			end();
		}
		else if (isMyself && event.member().payload().containsKey(Ownership.PAYLOAD_KEY)) {
			tell(RollCall::begin);
		}
	}

	/**
	 * Returns whether push-pull has added a new member. A large member list takes longer
	 * to arrive than the handover delay, and a partial list would yield wrong owners.
	 */
	private static boolean isCatchingUp(MembershipEvent event) {
		return event instanceof MemberStatusChangedEvent change && change.previous() == null
				&& event.evidence().cause() == Evidence.Cause.SYNC;
	}

	/**
	 * Handles the first contact with another member. This node restarts its handover
	 * delay if it is the joining side, which means that it was searching or owns no keys
	 * yet.
	 */
	private void foundOthers(long now) {
		if (this.searching || now - this.awareSinceNanos < handOverNanos()) {
			this.awareSinceNanos = now;
		}
		this.alone = false;
		this.searching = false;
	}

	/**
	 * Notifies the listeners of each job whose owners may have changed since the last
	 * check.
	 * @param caller runs a notification on another thread
	 * @return whether any notification was submitted
	 */
	public boolean checkOwners(Consumer<Runnable> caller) {
		if (this.works.isEmpty()) {
			return false;
		}
		boolean isNews = false;
		for (Work work : this.works.values()) {
			isNews |= work.checkOwners(caller);
		}
		return isNews;
	}

	/**
	 * Restarts the handover delay after a long pause, because other members may have
	 * taken over this node's keys.
	 */
	@Override
	public void paused(Duration duration) {
		if (duration.toNanos() >= handOverNanos() && !this.searching) {
			this.awareSinceNanos = this.nanoTime.getAsLong();
		}
	}

	@Override
	public void probed(ProbeOutcome outcome, Duration elapsed) {
		if (outcome == ProbeOutcome.FAILED) {
			tell(RollCall::probeFailed);
		}
	}

	private void tell(Consumer<RollCall> news) {
		RollCall current = this.rollCall;
		if (current != null) {
			news.accept(current);
		}
	}

	Collection<Work> works() {
		return this.works.values();
	}

	MemberUri self() {
		return this.node.myself().uri();
	}

	long nanoTime() {
		return this.nanoTime.getAsLong();
	}

	/** Returns the handover delay, during which a key that moves has no owner. */
	long handOverNanos() {
		return this.node.options().protocolPeriod().toNanos();
	}

	Candidate[] candidates() {
		return this.candidates.all();
	}

	boolean isMyself(Candidate candidate) {
		return candidate.uri().equals(self());
	}

	/**
	 * Returns whether this node's member list has been current for the whole handover
	 * delay.
	 */
	boolean isAware(long nowNanos, long handOverNanos) {
		return this.isReliable.getAsBoolean() && nowNanos - this.awareSinceNanos >= handOverNanos;
	}

	/**
	 * Returns whether the payload announces the given weight. The application may have
	 * overwritten the entry.
	 */
	boolean isShared(int work, int weight) {
		return Shares.fromPayload(this.node.myself().payload().get(Ownership.PAYLOAD_KEY)).weight(work) == weight;
	}

	/**
	 * Announces this node's weight for a job in its payload. A weight of 0 withdraws from
	 * the job.
	 */
	void share(int work, int weight) {
		synchronized (this.weights) {
			Map<Integer, Integer> changed = new HashMap<>(this.weights);
			if (weight > 0) {
				changed.put(work, weight);
			}
			else {
				changed.remove(work);
			}
			this.node.setPayload(Ownership.PAYLOAD_KEY, Shares.toPayload(changed));
			this.weights.clear();
			this.weights.putAll(changed);
		}
	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Rumor;

/**
 * Detects that this node gets no responses from its seeds or from members that have not
 * left, and logs a warning. Either this node is cut off or all of them are down, and it
 * cannot tell which. The decision is based on the time since the last response, because
 * declaring every member dead takes long in a large cluster.
 */
final class Isolation {

	/** The time without a response after which this node counts as isolated. */
	static final Duration PATIENCE = Duration.ofSeconds(10);

	/**
	 * The number of consecutive failed probes that packet loss is unlikely to explain.
	 */
	private static final int TOLERATED = 3;

	private static final int MOST_NAMED = 10;

	private static final String NO_SEED_WARNING = "No seed responded in {} s: {}. Check that a seed is running and"
			+ " reachable in both directions, and that membership.encryption.key and membership.cluster-name match."
			+ " This is expected on the first node of a cluster. Still retrying.";

	private static final String NO_MEMBER_WARNING = "No member has responded for {} s: {}. Either they are all down or"
			+ " this node is cut off. Check that they are running and reachable in both directions, and that"
			+ " membership.encryption.key and membership.cluster-name match. Still retrying.";

	private static final Logger logger = LoggerFactory.getLogger(Isolation.class);

	private final Scheduler scheduler;

	private final AddressResolver resolver;

	private final MemberTable table;

	private final Joining joining;

	/** The last time at which this node received a response or expected none. */
	private long answeredNanos;

	private int inVain;

	private boolean found;

	Isolation(Scheduler scheduler, AddressResolver resolver, MemberTable table, Joining joining) {
		this.scheduler = scheduler;
		this.resolver = resolver;
		this.table = table;
		this.joining = joining;
		this.answeredNanos = scheduler.nanoTime();
	}

	/**
	 * Records that another member answered a probe of this node, or forwarded the ACK.
	 */
	void end() {
		long now = this.scheduler.nanoTime();
		if (this.found) {
			logger.info("This node is receiving responses again after {} s without any", seconds(now));
		}
		this.found = false;
		this.inVain = 0;
		this.answeredNanos = now;
	}

	/** Records a failed probe of an alive or suspect member. */
	void missed(MemberUri silent) {
		if (!this.table.isSelf(silent)) {
			this.inVain++;
		}
	}

	void periodBegins() {
		long now = this.scheduler.nanoTime();
		boolean isAlone = !this.table.hasCompany();
		if (isAlone && !isAnybodyAwaited()) {
			this.answeredNanos = now;
		}
		boolean before = this.found;
		this.found = now - this.answeredNanos >= PATIENCE.toNanos() && (this.inVain >= TOLERATED || isAlone)
				&& isAnybodyAwaited();
		if (this.found && !before) {
			warn(now);
		}
	}

	/**
	 * Returns whether this node expects a response. A node whose seed lookup is failing
	 * does, although it knows no seed address yet.
	 */
	private boolean isAnybodyAwaited() {
		return !awaited().isEmpty() || (!this.table.hasCompany() && this.resolver.isSearchFailing());
	}

	/** Returns some of the seeds and members that should respond, for the warning. */
	private List<MemberUri> awaited() {
		Stream<MemberUri> greeted = Stream.concat(this.joining.seeds().stream(), this.joining.contacts().stream());
		return Stream.concat(greeted, this.table.all().map(Rumor::uri))
			.filter(this::isAwaited)
			.distinct()
			.limit(MOST_NAMED)
			.toList();
	}

	/**
	 * Returns whether an address should respond, which excludes this node and members
	 * that have left. Addresses are resolved, because a seed may be a member under
	 * another name.
	 */
	private boolean isAwaited(MemberUri uri) {
		boolean isMember = this.table.get(uri) != null;
		return !this.table.is(uri, MemberStatus.LEFT) && !this.table.isSelf(uri) && this.resolver.at(uri)
			.stream()
			.noneMatch((other) -> this.table.isSelf(other) || (!isMember && this.table.is(other, MemberStatus.LEFT)));
	}

	private void warn(long now) {
		if (awaited().isEmpty()) {
			logger.warn("This node has not joined a cluster because the seed lookup keeps failing."
					+ " Check the names in membership.seeds and any SeedProvider. Still retrying.");
			return;
		}
		boolean isNew = this.table.size() == 1;
		logger.atWarn()
			.addKeyValue("membership.unanswered", seconds(now))
			.log(isNew ? NO_SEED_WARNING : NO_MEMBER_WARNING, seconds(now), awaited());
	}

	private long seconds(long now) {
		return Duration.ofNanos(now - this.answeredNanos).toSeconds();
	}

	/** Returns whether this node is isolated. */
	boolean isFound() {
		return this.found;
	}

	/** Returns the last time at which this node received a response or expected none. */
	long answeredNanos() {
		return this.answeredNanos;
	}

}

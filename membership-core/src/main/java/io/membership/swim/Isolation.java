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
 * Notices that nobody answers this node, although others should: seeds, or members that
 * did not say goodbye. Either it is cut off, or they are all gone; it cannot tell. In a
 * large mesh it takes long until one after the other is dead for it, so what counts is
 * how long nobody answered.
 */
final class Isolation {

	/** Whoever runs, and is reached, has answered by then. */
	static final Duration PATIENCE = Duration.ofSeconds(10);

	/** So many of the living that stay silent in a row are no accident. */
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

	/** When somebody answered for the last time, or nobody was awaited. */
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

	/** Somebody else answered a probe of this node, or passed the answer on. */
	void end() {
		long now = this.scheduler.nanoTime();
		if (this.found) {
			logger.info("This node is receiving responses again after {} s without any", seconds(now));
		}
		this.found = false;
		this.inVain = 0;
		this.answeredNanos = now;
	}

	/** Takes in that one of the living did not answer. */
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

	/** Whoever cannot find out its seeds has some all the same. */
	private boolean isAnybodyAwaited() {
		return !awaited().isEmpty() || (!this.table.hasCompany() && this.resolver.isSearchFailing());
	}

	/** Returns some of those who should answer; who said goodbye need not. */
	private List<MemberUri> awaited() {
		Stream<MemberUri> greeted = Stream.concat(this.joining.seeds().stream(), this.joining.contacts().stream());
		return Stream.concat(greeted, this.table.all().map(Rumor::uri))
			.filter(this::isAwaited)
			.distinct()
			.limit(MOST_NAMED)
			.toList();
	}

	/** A seed that is no member may be one by another name. */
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

	/** Whether nobody answers this node, although others should. */
	boolean isFound() {
		return this.found;
	}

	/** Returns when somebody answered for the last time, or nobody was awaited. */
	long answeredNanos() {
		return this.answeredNanos;
	}

}

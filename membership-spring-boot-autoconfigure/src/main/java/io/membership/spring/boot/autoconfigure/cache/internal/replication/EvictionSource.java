package io.membership.spring.boot.autoconfigure.cache.internal.replication;

import io.membership.MemberUri;
import io.membership.messaging.LogSender;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a {@link LogSender} send an {@link EvictionLog}. Thread-safe. */
record EvictionSource(EvictionLog log) implements LogSender.Source {

	/**
	 * Covers the error with which a receiver estimates the time of a skipped eviction.
	 */
	private static final long JOIN_MARGIN_MILLIS = 1000;

	private static final Logger logger = LoggerFactory.getLogger(EvictionSource.class);

	@Override
	public long last() {
		return this.log.last();
	}

	@Override
	public long due() {
		return last();
	}

	/** A new member also learns of the evictions that are no longer kept. */
	@Override
	public long initialPosition() {
		return 0;
	}

	@Override
	public long lastBefore(long millis) {
		return this.log.lastBefore(millis);
	}

	@Override
	public long lastUnneededBy(long joinedAt) {
		return lastBefore(joinedAt - JOIN_MARGIN_MILLIS);
	}

	@Override
	public byte[] positionRequest() {
		return EvictionRequestCodec.encode(EvictionBatch.empty(this.log.source()));
	}

	@Override
	public byte[] requestAfter(long position, long lastUnneeded, long now) {
		return EvictionRequestCodec.encode(this.log.batchAfter(position, lastUnneeded, now));
	}

	@Override
	public void onTcpBlocked(MemberUri member) {
		logger
			.warn("A member gets its cache evictions as events, because it answers over UDP but not over TCP: member={}. "
					+ "Events are slower, and a burst of evictions clears its caches. Open its TCP port {} for the other "
					+ "instances in the firewall or network policy.", member, member.port());
	}

}

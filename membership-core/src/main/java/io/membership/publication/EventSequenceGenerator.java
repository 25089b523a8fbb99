package io.membership.publication;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.membership.message.Hash64;
import io.membership.message.Payload;
import io.membership.message.Publication;
import io.membership.message.Rumor;
import io.membership.message.RumorSupplement;
import io.membership.swim.state.Environment;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a series id and a sequence number to each event that this node publishes.
 * Receivers drop a repeated number as a duplicate, so this class starts a new series
 * whenever the next number may already have been used.
 */
final class EventSequenceGenerator {

	private final Environment environment;

	private long seriesId;

	private long number;

	/** The local member's state when the previous event was published. */
	private @Nullable Rumor lastSelf;

	/** The offset between the wall clock and the monotonic clock at that time. */
	private long clockOffsetMicros;

	EventSequenceGenerator(Environment environment, long bootId) {
		this.environment = environment;
		this.seriesId = bootId;
	}

	/**
	 * Creates the next event. A process that was restored from a virtual machine snapshot
	 * would reuse numbers. This method therefore starts a new series if the wall clock
	 * has jumped or this node has refuted a rumor.
	 */
	Publication next(Rumor self, Payload content) {
		long offset = this.environment.nowMicros() - TimeUnit.NANOSECONDS.toMicros(this.environment.nanoTime());
		if (this.lastSelf != null) {
			boolean clockJumped = Math.abs(offset - this.clockOffsetMicros) > TimeUnit.SECONDS.toMicros(1);
			boolean refuted = self.incarnation() != this.lastSelf.incarnation()
					&& Objects.equals(self.payload(), this.lastSelf.payload());
			if (clockJumped || refuted) {
				startNewSeries();
			}
		}
		this.lastSelf = self;
		this.clockOffsetMicros = offset;
		return new Publication(self.uri(), this.seriesId, ++this.number, 0, content);
	}

	/**
	 * Handles a received event that names this node as its origin. A number that is ahead
	 * of the local counter shows that this process was restored from a snapshot.
	 */
	void onOwnEventReceived(Publication own) {
		if (own.bootId() == this.seriesId && own.number() > this.number) {
			startNewSeries();
		}
	}

	/**
	 * Starts a new series. The id is derived from the wall clock, because a snapshot
	 * would also restore the random number generator.
	 */
	private void startNewSeries() {
		this.seriesId = 1
				+ Math.floorMod(Hash64.fold(this.seriesId, this.environment.nowMicros()), RumorSupplement.MAX_BOOT_ID);
		this.number = 0;
	}

}

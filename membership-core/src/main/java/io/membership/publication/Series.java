package io.membership.publication;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.membership.message.Hash64;
import io.membership.message.Payload;
import io.membership.message.Publication;
import io.membership.message.Rumor;
import io.membership.message.Supplement;
import io.membership.swim.Environment;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a series id and a sequence number to each event that this node publishes.
 * Receivers drop a repeated number as a duplicate, so this class starts a new series
 * whenever the next number may already have been used.
 */
final class Series {

	private final Environment environment;

	private long id;

	private long number;

	/** The local member's state when the previous event was published. */
	private @Nullable Rumor lastSelf;

	/** The offset between the wall clock and the monotonic clock at that time. */
	private long clocksApartMicros;

	Series(Environment environment, long bootId) {
		this.environment = environment;
		this.id = bootId;
	}

	/**
	 * Creates the next event. A process that was restored from a virtual machine snapshot
	 * would reuse numbers. This method therefore starts a new series if the wall clock
	 * has jumped or this node has refuted a rumor.
	 */
	Publication next(Rumor self, Payload content) {
		long apart = this.environment.nowMicros() - TimeUnit.NANOSECONDS.toMicros(this.environment.nanoTime());
		if (this.lastSelf != null) {
			boolean wasSet = Math.abs(apart - this.clocksApartMicros) > TimeUnit.SECONDS.toMicros(1);
			boolean refuted = self.incarnation() != this.lastSelf.incarnation()
					&& Objects.equals(self.payload(), this.lastSelf.payload());
			if (wasSet || refuted) {
				beginAnother();
			}
		}
		this.lastSelf = self;
		this.clocksApartMicros = apart;
		return new Publication(self.uri(), this.id, ++this.number, 0, content);
	}

	/**
	 * Handles a received event that names this node as its origin. A number that is ahead
	 * of the local counter shows that this process was restored from a snapshot.
	 */
	void heard(Publication own) {
		if (own.bootId() == this.id && own.number() > this.number) {
			beginAnother();
		}
	}

	/**
	 * Starts a new series. The id is derived from the wall clock, because a snapshot
	 * would also restore the random number generator.
	 */
	private void beginAnother() {
		this.id = 1 + Math.floorMod(Hash64.fold(this.id, this.environment.nowMicros()), Supplement.MAX_BOOT_ID);
		this.number = 0;
	}

}

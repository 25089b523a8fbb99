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
 * Numbers this node's publications. Others never hear a number of a series twice, so
 * another series begins whenever the next number may be used up.
 */
final class Series {

	private final Environment environment;

	private long id;

	private long number;

	/** What this node said of itself the last time, and how its clocks stood. */
	private @Nullable Rumor lastSelf;

	private long clocksApartMicros;

	Series(Environment environment, long bootId) {
		this.environment = environment;
		this.id = bootId;
	}

	/**
	 * A process that was restored with its machine would use numbers again. The signs of
	 * that are a wall clock that was set, and a rumor that had to be refuted.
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

	/** Takes in what goes around in this node's name. */
	void heard(Publication own) {
		if (own.bootId() == this.id && own.number() > this.number) {
			beginAnother();
		}
	}

	/** Not at random, because the source of randomness would be restored too. */
	private void beginAnother() {
		this.id = 1 + Math.floorMod(Hash64.fold(this.id, this.environment.nowMicros()), Supplement.MAX_BOOT_ID);
		this.number = 0;
	}

}

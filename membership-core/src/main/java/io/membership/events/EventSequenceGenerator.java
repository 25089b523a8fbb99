package io.membership.events;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.membership.packet.Hash64;
import io.membership.packet.Payload;
import io.membership.packet.Publication;
import io.membership.packet.Rumor;
import io.membership.packet.RumorExtensionFields;
import io.membership.swim.state.ProtocolEnvironment;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the events that this node publishes. An event is identified by a series id and
 * a sequence number that counts up within that series. Receivers drop an event as a
 * duplicate if they have seen both numbers before. This class therefore starts a new
 * series whenever the next sequence number may already have been used.
 */
public final class EventSequenceGenerator {

	private final ProtocolEnvironment environment;

	private long seriesId;

	private long number;

	/** The local member's state when the previous event was published. */
	private @Nullable Rumor lastSelf;

	/**
	 * The difference between the wall clock and the monotonic clock when the previous
	 * event was published.
	 */
	private long clockOffsetMicros;

	public EventSequenceGenerator(ProtocolEnvironment environment, long bootId) {
		this.environment = environment;
		this.seriesId = bootId;
	}

	/** Creates the next event. */
	Publication next(Rumor self, Payload content) {
		return new Publication(self.uri(), seriesFor(self), ++this.number, 0, content);
	}

	/**
	 * Returns the series of the next event.
	 * <p>
	 * If this process is restored from a virtual machine snapshot, the event counter goes
	 * back and would repeat sequence numbers. This method therefore starts a new series
	 * if it sees a sign of a restore since the previous event. One sign is a jump of the
	 * wall clock. The other sign is that this node has refuted a rumor about itself,
	 * which a restored process does when it finds that its peers have declared it dead.
	 */
	public long seriesFor(Rumor self) {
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
		return this.seriesId;
	}

	/**
	 * Handles a received event that this node itself published. An event number above the
	 * local counter means that the counter has gone back, because this process was
	 * restored from a virtual machine snapshot. This method then starts a new series.
	 */
	void onOwnEventReceived(Publication own) {
		if (own.bootId() == this.seriesId && own.number() > this.number) {
			startNewSeries();
		}
	}

	/**
	 * Starts a new series, with an id that is derived from the wall clock. A random id
	 * could repeat, because restoring a virtual machine snapshot also restores the random
	 * number generator.
	 */
	public void startNewSeries() {
		this.seriesId = 1 + Math.floorMod(Hash64.fold(this.seriesId, this.environment.nowMicros()),
				RumorExtensionFields.MAX_BOOT_ID);
		this.number = 0;
	}

}

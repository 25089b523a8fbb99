package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.membership.MemberUri;
import io.membership.MembershipExtension;
import io.membership.MembershipOptions;

/**
 * What a node does first when it has stood still for longer than a protocol period. What
 * it suspected before is old: by now others have found it out as well, or that it is not
 * so. It passes no suspicion on any more, and asks the suspects, who refute at once if
 * they can. After so long that others may have forgotten members, it doubts all that it
 * knows ({@link Recollection}).
 * <p>
 * While a machine is suspended, the monotonic clock of many systems stands still as well,
 * so the wall clock counts, too. That one may have been set ahead instead: nothing that
 * is done here does any harm then, and nobody is forgotten by the wall clock.
 */
final class Awakening extends Part {

	/** More suspects than that are not worth a burst. */
	private static final int MOST_ASKED = 16;

	private final Dissemination dissemination;

	private final Deadlines deadlines;

	private final Recollection recollection;

	private final Ages ages;

	private final Consumer<MemberUri> greet;

	private long lastSignNanos;

	private long lastSignMicros;

	/**
	 * Creates the awakening of one node.
	 * @param greet pings one URI
	 */
	Awakening(Context context, Dissemination dissemination, Deadlines deadlines, Recollection recollection, Ages ages,
			Consumer<MemberUri> greet) {
		super(context);
		this.dissemination = dissemination;
		this.deadlines = deadlines;
		this.recollection = recollection;
		this.ages = ages;
		this.greet = greet;
		this.lastSignNanos = this.environment.nanoTime();
		this.lastSignMicros = this.environment.nowMicros();
		deadlines.whenArriving(this::check);
	}

	/**
	 * Takes in that this node does something: at least once in each period, unless it
	 * stands still.
	 */
	void check() {
		long nanos = this.environment.nanoTime();
		long micros = this.environment.nowMicros();
		long since = nanos - this.lastSignNanos;
		long suspended = TimeUnit.MICROSECONDS.toNanos(micros - this.lastSignMicros) - since;
		this.lastSignNanos = nanos;
		this.lastSignMicros = micros;
		this.ages.passed(since, suspended);
		MembershipOptions current = options();
		long longest = (this.health.multiplier() + 1) * current.protocolPeriod().toNanos();
		if (suspended > longest) {
			this.deadlines.suspended(Duration.ofNanos(suspended));
		}
		long pause = since + Math.max(suspended, 0);
		if (pause >= current.forgetAfter().toNanos() && current.uses(MembershipExtension.FORGETTING)) {
			this.recollection.begin();
		}
		else if (pause > longest && current.uses(MembershipExtension.PAUSE_AWARENESS)) {
			this.health.stoodStill(Duration.ofNanos(since));
			doubtSuspicions();
		}
	}

	/** Asks the suspects, and tells them what they are, so that they can refute it. */
	private void doubtSuspicions() {
		this.dissemination.forgetSuspicions();
		List<MemberUri> suspects = this.table.suspicions().suspects();
		suspects.subList(0, Math.min(suspects.size(), MOST_ASKED)).forEach(this.greet);
	}

}

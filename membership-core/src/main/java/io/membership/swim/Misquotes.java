package io.membership.swim;

import java.time.Duration;

import io.membership.message.Payload;
import io.membership.message.Rumor;

/**
 * Those who know this node in its present incarnation with another payload: that of a
 * predecessor, which ended with the incarnation that this process has by chance, an older
 * one, or none, if they added this node by its URI only. Rumors of the same incarnation
 * are not believed, so it takes a new one to correct them; less and less often, lest a
 * payload that somebody mistakes causes no end of them.
 */
final class Misquotes extends Part {

	/** Without corrections for twice as long, the next misquote is a new one. */
	private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

	private final Backoff corrected;

	Misquotes(Context context) {
		super(context);
		this.corrected = new Backoff(this.environment, LONGEST_PAUSE);
	}

	/** Whether to correct now what somebody says about this node. */
	boolean isToCorrect(Rumor aboutMyself) {
		Rumor self = this.table.self();
		return !this.table.isReference() && aboutMyself.isAlive() && self.isAlive()
				&& aboutMyself.incarnation() == self.incarnation() && aboutMyself.payload() != null
				&& Payload.hashOf(aboutMyself.payload()) != Payload.hashOf(self.payload())
				&& this.corrected.isOver(options().protocolPeriod());
	}

}

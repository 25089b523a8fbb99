package io.membership.swim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.ProbeResult;
import io.membership.message.Rumor;

/**
 * Asks those of whom somebody says that they are alive although they have a tombstone
 * here. If that is so, they hear that they are taken for dead, and refute. Otherwise the
 * halves of a mesh that forgot each other would have to wait until each member happens to
 * talk to one of the other half. Otherwise who said so is the only one who does not know
 * better, and hears of it.
 * <p>
 * One in each period, at random: when halves meet, all are asked about at once, and for
 * each it takes only one of many.
 */
final class Inquiry extends Part {

	/** Whoever must wait longer for a question will be told of again. */
	static final int MOST_WAITING = 64;

	private final Gone tombstones;

	private final BiConsumer<MemberUri, Consumer<ProbeResult>> probe;

	private final BiConsumer<MemberUri, Rumor> tell;

	private final List<Doubt> waiting = new ArrayList<>();

	private final Clock.Timer next;

	/**
	 * Creates an inquiry about nobody yet.
	 * @param probe pings one URI and tells the result
	 * @param tell tells a member what became of another
	 */
	Inquiry(Context context, Gone tombstones, BiConsumer<MemberUri, Consumer<ProbeResult>> probe,
			BiConsumer<MemberUri, Rumor> tell) {
		super(context);
		this.tombstones = tombstones;
		this.probe = probe;
		this.tell = tell;
		this.next = this.clock.timer();
	}

	/**
	 * Takes in that somebody who has a tombstone may be alive.
	 * @param reporter who says so, if that is known
	 */
	void doubt(MemberUri uri, @Nullable MemberUri reporter) {
		if (this.waiting.size() == MOST_WAITING || this.waiting.stream().anyMatch((doubt) -> doubt.isOf(uri))) {
			return;
		}
		this.waiting.add(new Doubt(uri, reporter));
		if (!this.next.isWaiting()) {
			this.next.in(options().ackTimeout(), this::askOne);
		}
	}

	private void askOne() {
		this.waiting.removeIf((doubt) -> this.tombstones.tombstoneOf(doubt.uri()) == null);
		if (!this.waiting.isEmpty()) {
			try {
				Doubt doubt = this.waiting.remove(this.environment.random().nextInt(this.waiting.size()));
				this.probe.accept(doubt.uri(), (result) -> settle(doubt, result));
			}
			finally {
				this.next.in(options().protocolPeriod(), this::askOne);
			}
		}
	}

	private void settle(Doubt doubt, ProbeResult result) {
		Rumor last = this.tombstones.tombstoneOf(doubt.uri());
		if (last != null && doubt.reporter() != null && result instanceof ProbeResult.NoResponse) {
			this.tell.accept(doubt.reporter(), last);
		}
	}

	void stop() {
		this.waiting.clear();
		this.next.cancel();
	}

	/** Somebody says that a member is alive. */
	private record Doubt(MemberUri uri, @Nullable MemberUri reporter) {

		boolean isOf(MemberUri other) {
			return this.uri.equals(other);
		}

	}

}

package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

import io.membership.Evidence;
import io.membership.Evidence.Cause;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Rumor;

/**
 * What a node makes of its memory when it has stood still for as long as others remember
 * who is gone. Whoever was alive before may have been forgotten meanwhile, by its
 * tombstones too, and would live again if this node told of it. So it tells of nobody
 * until it has heard of them anew: from another member, or as they answer. It asks them
 * all, and whoever stays silent is dead, if only to this node.
 * <p>
 * That does no harm to a node that was mistaken about the time.
 */
final class Recollection extends Part {

	/** How long it takes at most to read what waited, which is as old as the memory. */
	private static final Duration DEAF = Duration.ofMillis(100);

	/** How often the silent are asked, a protocol period apart. */
	private static final int ROUNDS = 3;

	/** How many are asked at once. */
	private static final int AT_ONCE = 16;

	private static final Duration GAP = Duration.ofMillis(50);

	private final Dissemination dissemination;

	private final Runnable stopExchanges;

	private final Consumer<MemberUri> greet;

	private final Queue<MemberUri> waiting = new ArrayDeque<>(0);

	private int rounds;

	private boolean deaf;

	private final Clock.Timer next;

	/**
	 * Creates the recollection of one node.
	 * @param stopExchanges prevents what is about to be told of the time before
	 * @param greet pings one URI
	 */
	Recollection(Context context, Dissemination dissemination, Runnable stopExchanges, Consumer<MemberUri> greet) {
		super(context);
		this.dissemination = dissemination;
		this.stopExchanges = stopExchanges;
		this.greet = greet;
		this.next = this.clock.timer();
	}

	/** Whether what arrives now has waited to be read for long. */
	boolean isDeaf() {
		return this.deaf;
	}

	/** Doubts everything that this node knows of others. */
	void begin() {
		stop();
		this.deaf = true;
		this.rounds = 0;
		this.table
			.forEach((known) -> this.table.note(known.uri(), (notes) -> notes.stale = !this.table.isSelf(known.uri())));
		this.dissemination.keepOnly(this.table::isSelf);
		this.stopExchanges.run();
		this.next.in(DEAF, this::beginRound);
	}

	private void beginRound() {
		this.deaf = false;
		List<Rumor> silent = this.table.all()
			.filter((known) -> !known.isGone() && !this.table.isTold(known.uri()))
			.toList();
		if (this.rounds == ROUNDS) {
			silent.forEach(this::giveUp);
		}
		else if (!silent.isEmpty()) {
			this.rounds++;
			silent.forEach((known) -> this.waiting.add(known.uri()));
			askSome();
		}
	}

	private void askSome() {
		try {
			for (int asked = 0; asked < AT_ONCE && !this.waiting.isEmpty(); asked++) {
				this.greet.accept(this.waiting.remove());
			}
		}
		finally {
			if (this.waiting.isEmpty()) {
				this.next.in(options().protocolPeriod(), this::beginRound);
			}
			else {
				this.next.in(GAP, this::askSome);
			}
		}
	}

	private void giveUp(Rumor known) {
		this.table.adopt(new Rumor(known.uri(), MemberStatus.DEAD, known.incarnation(), null, 0),
				Evidence.ofProbe(Cause.PROBE_FAILED, 0, 0, 0));
	}

	void stop() {
		this.waiting.clear();
		this.next.cancel();
	}

}

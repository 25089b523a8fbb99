package io.membership.swim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.membership.MemberUri;

/**
 * Finds those again whom a node knew before it stopped, so that a mesh finds itself after
 * a full outage, without seeds too. They are greeted one after the other, because the
 * first one that answers tells of the others. Whoever has found somebody goes on for some
 * rounds: two who have only each other may be an island. A lonely node never stops.
 */
final class Rejoining extends Part {

	/**
	 * Enough for all who come back to be one mesh even if each picks others, and half of
	 * them are gone: a random graph is connected from about ln(N) links per node on.
	 */
	static final int MOST_CONTACTS = 64;

	private static final Duration GAP = Duration.ofMillis(50);

	/** Together half a minute, in which others may start and datagrams be lost. */
	private static final int ROUNDS_IN_COMPANY = 5;

	private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

	private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);

	private static final double JITTER = 0.2;

	private final Consumer<MemberUri> greet;

	private List<MemberUri> contacts = List.of();

	private final Queue<MemberUri> waiting = new ArrayDeque<>();

	private Duration pause = SHORTEST_PAUSE;

	private int rounds;

	private final Clock.Timer next;

	/**
	 * Creates the rejoining of one node.
	 * @param greet pings one URI
	 */
	Rejoining(Context context, Consumer<MemberUri> greet) {
		super(context);
		this.greet = greet;
		this.next = this.clock.timer();
	}

	private static List<MemberUri> someOf(Collection<MemberUri> contacts, RandomGenerator random) {
		List<MemberUri> left = new ArrayList<>(contacts);
		List<MemberUri> some = new ArrayList<>();
		while (!left.isEmpty() && some.size() < MOST_CONTACTS) {
			int last = left.size() - 1;
			int drawn = random.nextInt(left.size());
			some.add(left.set(drawn, left.get(last)));
			left.remove(last);
		}
		return some;
	}

	/**
	 * Greets those whom the node knew; if they are many, some of them.
	 */
	void begin(Collection<MemberUri> known) {
		this.contacts = someOf(known, this.environment.random());
		begin();
	}

	private void begin() {
		this.rounds++;
		this.waiting.addAll(this.contacts);
		greetNext();
	}

	private void greetNext() {
		MemberUri contact = this.waiting.poll();
		while (contact != null && this.table.get(contact) != null) {
			contact = this.waiting.poll();
		}
		if (contact != null) {
			try {
				this.greet.accept(contact);
			}
			finally {
				this.next.in(GAP, this::greetNext);
			}
		}
		else if (this.rounds < ROUNDS_IN_COMPANY || !this.table.hasCompany()) {
			double jitter = 1 - JITTER * this.environment.random().nextDouble();
			Duration wait = Duration.ofNanos((long) (this.pause.toNanos() * jitter));
			this.next.in(wait, this::begin);
			this.pause = Durations.doubled(this.pause, LONGEST_PAUSE);
		}
		else {
			this.contacts = List.of();
		}
	}

	/** Returns whom this node still looks for. */
	Collection<MemberUri> contacts() {
		return this.contacts;
	}

	void stop() {
		this.next.cancel();
	}

}

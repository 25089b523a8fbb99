package io.membership.swim;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Rumor;
import io.membership.support.Backoff;
import io.membership.support.Sample;

/**
 * A part of one node's protocol. It has at hand what all parts need, so its constructor
 * names only the other parts that it works with.
 */
abstract class Part {

	final Environment environment;

	final MemberTable table;

	final Abilities abilities;

	final LocalHealth health;

	final Clock clock;

	final AddressValidation addresses;

	private final Supplier<MembershipOptions> options;

	Part(Context context) {
		this.environment = context.environment();
		this.options = context.options();
		this.table = context.table();
		this.abilities = context.abilities();
		this.health = context.health();
		this.clock = context.clock();
		this.addresses = context.addresses();
	}

	/** Returns the options of this moment: they may change while the node runs. */
	final MembershipOptions options() {
		return this.options.get();
	}

	/** Returns pauses that double from a protocol period on. */
	final Backoff backoff(Duration longest) {
		return new Backoff(this.environment::nanoTime, () -> options().protocolPeriod(), () -> longest);
	}

	/** Draws some of many, in random order. */
	final <T> List<T> some(List<T> many, int most) {
		return new Sample<>(this.environment.random(), many.size(), many::get).some(most, (any) -> true);
	}

	/** What all parts of one node share. */
	record Context(Environment environment, Supplier<MembershipOptions> options, MemberTable table, Abilities abilities,
			LocalHealth health, Clock clock, AddressValidation addresses) {

		static Context of(Environment environment, Supplier<MembershipOptions> options, MemberUri self,
				Upcalls upcalls) {
			LocalHealth health = new LocalHealth(environment, options);
			Clock clock = new Clock(environment, options, health, upcalls);
			MemberStore members = new MemberStore();
			MemberTable table = new MemberTable(environment, options, clock, members, self, upcalls);
			Abilities abilities = new Abilities(environment, options, table);
			return new Context(environment, options, table, abilities, health, clock,
					new AddressValidation(environment, options, clock, health, table, members, abilities, upcalls));
		}

	}

	/** What the shared parts tell those that are built on them. */
	interface Upcalls {

		/** So much time does not count against anybody. */
		void paused(Duration pause);

		/** This node missed a whole period: what it suspected before is old. */
		void awoke();

		/** It stood still for as long as others remember who is gone. */
		void overslept();

		/** Something waits until an address has answered the shortest of PINGs. */
		void validate(MemberUri address);

		/** Pings a member once for the {@link SuspicionVerifier}. */
		void ping(MemberUri member, Runnable onAnswered);

		/** The table takes a newer status or incarnation, before anybody hears of it. */
		void believed(Rumor known);

		/** A member came, went, or there is news of it; not that it only answered. */
		void memberChanged();

		/** A ping of this node was answered. */
		void answered(MemberUri target);

		/** A suspect has new accusers. */
		void accused(Suspicion suspicion);

		/** Returns whether refusals may shorten a member's suspicion on this node. */
		boolean mayShortenSuspicion(MemberUri suspect);

		/** A suspicion is about to expire, so the suspect needs its final ping. */
		void expiring(MemberUri suspect);

		/** The time of a suspect is over. */
		void unrefuted(MemberUri suspect);

	}

}

package io.membership.swim;

import java.util.function.Supplier;

import io.membership.MemberUri;
import io.membership.MembershipOptions;

/**
 * A part of one node's protocol. It has at hand what all parts need, so its constructor
 * names only the other parts that it works with.
 */
abstract class Part {

	final Environment environment;

	final MemberTable table;

	final Abilities abilities;

	final LocalHealth health;

	private final Supplier<MembershipOptions> options;

	Part(Context context) {
		this.environment = context.environment();
		this.options = context.options();
		this.table = context.table();
		this.abilities = context.abilities();
		this.health = context.health();
	}

	/** Returns the options of this moment: they may change while the node runs. */
	final MembershipOptions options() {
		return this.options.get();
	}

	/** What all parts of one node share. */
	record Context(Environment environment, Supplier<MembershipOptions> options, MemberTable table, Abilities abilities,
			LocalHealth health) {

		static Context of(Environment environment, Supplier<MembershipOptions> options, MemberUri self) {
			MemberTable table = new MemberTable(environment, options, self);
			return new Context(environment, options, table, new Abilities(environment, options, table),
					new LocalHealth(environment, options));
		}

	}

}

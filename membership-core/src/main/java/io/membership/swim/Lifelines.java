package io.membership.swim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.membership.MemberUri;
import io.membership.MembershipOptions;
import io.membership.message.Message.Ability;

/**
 * Who watches whom by an idle connection, which breaks when a process ends. All who want
 * that stand on the {@link Ring}, and each has a line to the next two on either side. So
 * a death has four witnesses in a mesh of any size, and hardly ever none, even if many
 * die at once. The {@link Transport} keeps the lines.
 */
final class Lifelines {

	private static final int EACH_SIDE = 2;

	/** Collects what changes at the same time. */
	private static final Duration PAUSE = Duration.ofSeconds(1);

	private final Transport transport;

	private final Supplier<MembershipOptions> options;

	private final MemberTable table;

	private final Abilities abilities;

	private final AddressValidation addresses;

	private final BiConsumer<MemberUri, @Nullable MemberUri> onSevered;

	private final Clock.Timer choice;

	private final Map<MemberUri, Cancellable> lines = new LinkedHashMap<>(0);

	/** The members whose lifelines are open at the moment. */
	private final Set<MemberUri> intact = new HashSet<>(0);

	/**
	 * Creates the lifelines of one node.
	 * @param onSevered told whose lifeline broke, and who else had one to it
	 */
	Lifelines(Transport transport, Supplier<MembershipOptions> options, Clock clock, MemberTable table,
			Abilities abilities, AddressValidation addresses, BiConsumer<MemberUri, @Nullable MemberUri> onSevered) {
		this.transport = transport;
		this.options = options;
		this.table = table;
		this.abilities = abilities;
		this.addresses = addresses;
		this.onSevered = onSevered;
		this.choice = clock.timer();
	}

	/** Begins, ends or goes on as the options say. */
	void begin() {
		boolean wanted = this.options.get().lifelines() && !this.table.isReference();
		this.abilities.acceptsLifelines(this.transport.acceptLifelines(wanted));
		choose();
	}

	/** Says goodbye on all lines. */
	void leave() {
		keep(List.of());
	}

	/** Leaves the lines to break. */
	void stop() {
		this.lines.clear();
	}

	/** Returns whether this node's lifeline to a member is open. */
	boolean isIntact(MemberUri member) {
		return this.intact.contains(member);
	}

	/** Returns whether any lifeline is open, which shows that the network allows them. */
	boolean isAnyIntact() {
		return !this.intact.isEmpty();
	}

	/** Takes in that a member changed. */
	void reconsider() {
		if (!this.choice.isWaiting() && this.abilities.has(Ability.LIFELINES)) {
			this.choice.in(PAUSE, this::choose);
		}
	}

	private void choose() {
		keep(this.abilities.has(Ability.LIFELINES) ? watchersOf(this.table.selfUri()) : List.of());
	}

	private void keep(List<MemberUri> watchers) {
		this.lines.forEach((member, line) -> {
			if (!watchers.contains(member)) {
				line.cancel();
			}
		});
		this.lines.keySet().retainAll(watchers);
		this.intact.retainAll(watchers);
		watchers.forEach((member) -> this.lines.computeIfAbsent(member, this::open));
	}

	private Cancellable open(MemberUri member) {
		return this.transport.openLifeline(member, new LifelineListener() {

			/** Opening took a secret that only the member's address was sent. */
			@Override
			public void opened() {
				Lifelines.this.intact.add(member);
				Lifelines.this.table.note(member, (notes) -> notes.setSevered(false));
				Lifelines.this.addresses.trust(member);
			}

			@Override
			public void over(boolean broke) {
				Lifelines.this.intact.remove(member);
				if (broke && Lifelines.this.lines.containsKey(member)) {
					Lifelines.this.onSevered.accept(member, otherWatcher(member));
				}
			}

		});
	}

	/** Each watcher names another one, and if it can, none of the member's own host. */
	private @Nullable MemberUri otherWatcher(MemberUri member) {
		List<MemberUri> watchers = new ArrayList<>(watchersOf(member));
		Collections.rotate(watchers, -watchers.indexOf(this.table.selfUri()));
		watchers.remove(this.table.selfUri());
		return watchers.stream().min(Comparator.comparing((other) -> other.host().equals(member.host()))).orElse(null);
	}

	private List<MemberUri> watchersOf(MemberUri member) {
		return Stream.concat(beside(member, 1), beside(member, -1)).distinct().toList();
	}

	private Stream<MemberUri> beside(MemberUri member, int side) {
		return this.table.ring()
			.from(member, side)
			.filter((other) -> this.table.isSelf(other) || this.abilities.can(other, Ability.LIFELINES))
			.limit(EACH_SIDE);
	}

}

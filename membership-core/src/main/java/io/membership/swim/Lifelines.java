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
 * Selects and monitors this node's lifelines. A lifeline is an idle TCP connection for
 * crash detection: the operating system closes it when the process at either end exits.
 * <p>
 * Each member with lifelines enabled connects to the two nearest such members on either
 * side of the {@link Ring}. A crash therefore has four witnesses in a cluster of any
 * size, and almost always at least one when many members crash together. The
 * {@link Transport} owns the connections.
 */
final class Lifelines {

	private static final int EACH_SIDE = 2;

	/** The delay before peers are selected again, which batches membership changes. */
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
	 * Creates the lifeline monitor of one node.
	 * @param onSevered receives the member whose lifeline broke, and another member that
	 * had a lifeline to it, if any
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

	/** Enables or disables lifelines according to the current options. */
	void begin() {
		boolean wanted = this.options.get().lifelines() && !this.table.isReference();
		this.abilities.acceptsLifelines(this.transport.acceptLifelines(wanted));
		choose();
	}

	/** Closes all lifelines gracefully, so that the peers do not suspect a crash. */
	void leave() {
		keep(List.of());
	}

	/**
	 * Stops monitoring without closing the lifelines gracefully, so the peers see them
	 * break.
	 */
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

	/** Schedules a new selection of peers after a member has changed. */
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

			/**
			 * Also validates the member's address, because the handshake required a
			 * secret that was sent only to that address.
			 */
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

	/**
	 * Returns another member with a lifeline to the given member, preferably on a
	 * different host than that member. The list is rotated so that each watcher picks a
	 * different one.
	 */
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

package io.membership.swim;

import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.message.Message;
import io.membership.message.Rumor;

/**
 * Reports a Tarantool member to other Tarantool members as at most suspect.
 * <p>
 * A Tarantool node accepts a <em>verdict</em> (dead or non-decryptable) immediately, so
 * this node's suspect timeout would override the one that the database's operator chose,
 * and Cartridge would fail over. A suspicion only starts the recipient's own timeout. It
 * is still sent, because in a large cluster a Tarantool node rarely probes the subject
 * itself.
 * <p>
 * Every member counts as a Tarantool member unless it is
 * {@linkplain Abilities#hasExtensions known to have extensions}. The filter changes only
 * outgoing messages, never this node's member list, and does nothing with extensions off.
 */
final class VerdictFilter {

	private final MemberTable table;

	private final Abilities abilities;

	VerdictFilter(MemberTable table, Abilities abilities) {
		this.table = table;
		this.abilities = abilities;
	}

	/**
	 * Returns the message that a recipient may receive. It is never longer than the
	 * original, and it is the same object if nothing has to change.
	 */
	Message apply(MemberUri to, Message message) {
		if (this.table.isReference() || (message.rumors().isEmpty() && message.entries().isEmpty())
				|| receivesVerdicts(to)) {
			return message;
		}
		Message filtered = needsChange(message.rumors()) ? message.withRumors(changed(message.rumors())) : message;
		return needsChange(message.entries()) ? filtered.withEntries(changed(message.entries())) : filtered;
	}

	/** A Tarantool node may have started at the address of a member that is not alive. */
	private boolean receivesVerdicts(MemberUri to) {
		return this.table.isSelf(to) || (this.table.is(to, MemberStatus.ALIVE) && this.abilities.hasExtensions(to));
	}

	private boolean needsChange(List<Rumor> rumors) {
		for (int i = 0; i < rumors.size(); i++) {
			if (isTarantoolVerdict(rumors.get(i))) {
				return true;
			}
		}
		return false;
	}

	private List<Rumor> changed(List<Rumor> rumors) {
		return rumors.stream().map((rumor) -> isTarantoolVerdict(rumor) ? asSuspicion(rumor) : rumor).toList();
	}

	private boolean isTarantoolVerdict(Rumor rumor) {
		return (rumor.status() == MemberStatus.DEAD || rumor.status() == MemberStatus.NON_DECRYPTABLE)
				&& !this.abilities.hasExtensions(rumor.uri());
	}

	private static Rumor asSuspicion(Rumor verdict) {
		return new Rumor(verdict.uri(), MemberStatus.SUSPECT, verdict.incarnation(), verdict.payload(),
				verdict.timeToLive(), verdict.supplement(), verdict.separateBootId());
	}

}

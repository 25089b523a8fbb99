package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * What the tables said at one moment. Times are milliseconds by the clock of the
 * database.
 */
record LeaseSnapshot(long now, Map<Long, SessionRow> sessions, Map<String, WorkRow> works) {

	static final LeaseSnapshot EMPTY = new LeaseSnapshot(0, Map.of(), Map.of());

	/** Returns the session that holds some work, unless it has ended. */
	@Nullable SessionRow holder(String work) {
		WorkRow row = this.works.get(work);
		return (row != null) ? open(row.session()) : null;
	}

	@Nullable SessionRow open(long id) {
		SessionRow session = this.sessions.get(id);
		return (session != null && session.ended() == null) ? session : null;
	}

	long age(SessionRow session) {
		return this.now - session.renewed();
	}

	/**
	 * What a process says of itself with each renewal.
	 *
	 * @param bootId that of its node, or 0
	 * @param offers the work that it would do
	 * @param wants the work that it asks the holder for
	 * @param heir the work whose holder inherits from it
	 */
	record Profile(String uri, long bootId, Set<String> offers, Set<String> wants, @Nullable String heir) {
	}

	/**
	 * A process.
	 *
	 * @param ended why it is gone, which is for ever
	 */
	record SessionRow(long id, Profile profile, long renewed, @Nullable String ended) {

		String uri() {
			return this.profile.uri();
		}

	}

	/**
	 * Some work.
	 *
	 * @param session who took it last, or 0 if that one has released it
	 * @param reason why the epoch began
	 */
	record WorkRow(long epoch, long session, long since, String reason) {
	}

}

package io.membership.spring.boot.autoconfigure.exclusive;

import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.SessionRow;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.Heir;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the heirs of one process who is gone. To be that process is exclusive work like
 * any other, and a session that has ended stays in its table until they have returned. So
 * an heir has an heir.
 */
final class Recovery {

	private static final Logger logger = LoggerFactory.getLogger(Recovery.class);

	private final WorkState duty;

	private final ExclusiveWork runner;

	private final List<Heir> heirs;

	private final List<RepositoryHeir> libraries;

	private final long pauseMillis;

	private final MonotonicClock clock;

	private final Set<Long> settled = ConcurrentHashMap.newKeySet();

	private Set<Long> tried = Set.of();

	private long triedAt;

	private @Nullable Thread thread;

	/**
	 * Creates it.
	 * @param libraries find by themselves what is left, also by a process that went on
	 * after it was taken for gone
	 * @param pause after which they look again, and what has failed is repeated
	 */
	Recovery(WorkState duty, ExclusiveWork runner, List<Heir> heirs, List<RepositoryHeir> libraries, Duration pause,
			MonotonicClock clock) {
		this.duty = duty;
		this.runner = runner;
		this.heirs = heirs;
		this.libraries = libraries;
		this.pauseMillis = pause.toMillis();
		this.clock = clock;
		this.triedAt = clock.millis() - this.pauseMillis;
		// An heir need not write anything
		duty.returned(true);
	}

	String work() {
		return this.duty.name();
	}

	/** For the thread of the beats, which waits for no heir. */
	void attend(LeaseCoordinator coordinator) throws SQLException {
		boolean isBusy = this.thread != null && this.thread.isAlive();
		Map<Long, SessionRow> gone = new HashMap<>(coordinator.session.snapshot().sessions());
		gone.values().removeIf((session) -> session.ended() == null || !work().equals(session.profile().heir()));
		for (Long session : List.copyOf(this.settled)) {
			coordinator.storage.forget(session);
			this.settled.remove(session);
			gone.remove(session);
		}
		boolean isDue = !this.tried.containsAll(gone.keySet())
				|| (this.clock.millis() - this.triedAt >= this.pauseMillis
						&& !(gone.isEmpty() && this.libraries.isEmpty()));
		if (isDue && !isBusy && this.duty.isHeld()) {
			this.tried = gone.keySet();
			this.triedAt = this.clock.millis();
			this.thread = Heartbeat.daemon("membership-exclusive-heir", () -> {
				this.libraries.forEach((library) -> attempt(library::sweep));
				gone.values().forEach((session) -> attempt(() -> inherit(session, coordinator)));
			});
			this.thread.start();
		}
	}

	private void inherit(SessionRow gone, LeaseCoordinator coordinator) {
		logger.info("Inherits from a process: uri={} reason={}", gone.uri(), gone.ended());
		this.heirs.forEach((heir) -> heir.inherit(gone.id(), gone.uri()));
		this.settled.add(gone.id());
		coordinator.awaitHeartbeat();
	}

	private void attempt(Runnable step) {
		try {
			this.runner.run(work(), (lease) -> step.run());
		}
		catch (Throwable ex) {
			logger.error("An heir failed, and is called again in {} ms", this.pauseMillis, ex);
		}
	}

}

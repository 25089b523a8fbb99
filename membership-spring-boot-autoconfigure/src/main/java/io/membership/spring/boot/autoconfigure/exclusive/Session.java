package io.membership.spring.boot.autoconfigure.exclusive;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.membership.spring.boot.autoconfigure.exclusive.LeaseSnapshot.Profile;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.NestedExceptionUtils;

/**
 * This process's row in the session table. Renewing the row proves that the process is
 * alive, and extends the lease on all its locks. The heartbeat thread renews the session,
 * and any thread may read its state.
 */
final class Session {

	private static final Logger logger = LoggerFactory.getLogger(Session.class);

	/**
	 * How long renewals may fail or hang before this node announces that to the cluster.
	 */
	private static final long ALARM_MILLIS = SessionEndReason.STALE_MILLIS - Heartbeat.PERIOD_MILLIS;

	/** The interval at which an announcement is retried while a run postpones it. */
	private static final long POSTPONEMENT_MILLIS = 100;

	private final LeaseStorage storage;

	private final ClusterHints hints;

	private final Duration lease;

	private final MonotonicClock clock;

	private final DatabaseClock databaseClock;

	private final BooleanSupplier running;

	/**
	 * Times out renewals on a separate thread, because the heartbeat thread may be
	 * blocked.
	 */
	private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1,
			(task) -> Heartbeat.daemon("membership-exclusive-alarm", task));

	private @Nullable Future<?> alarm;

	private boolean opened;

	private long steadySince;

	private volatile long id = newId();

	private volatile LeaseSnapshot snapshot = LeaseSnapshot.EMPTY;

	/** When the last successful renewal was sent. */
	private volatile long renewed;

	private volatile boolean disconnected;

	private volatile @Nullable Throwable failure;

	/**
	 * Creates a session, which the first renewal opens.
	 * @param running returns whether a job is executing
	 */
	Session(LeaseStorage storage, ClusterHints hints, Duration lease, MonotonicClock clock, DatabaseClock databaseClock,
			BooleanSupplier running) {
		this.databaseClock = databaseClock;
		this.running = running;
		this.storage = storage;
		this.hints = hints;
		this.lease = lease;
		this.clock = clock;
		this.renewed = clock.millis();
	}

	private static long newId() {
		return new SecureRandom().nextLong(1, Long.MAX_VALUE);
	}

	/** Renews the session, or opens a new one if it has ended, and reads the tables. */
	void renew(Profile profile) throws SQLException {
		long begin = this.clock.millis();
		setAlarm();
		if (!this.opened || this.failure != null) {
			this.storage.prepare();
		}
		this.storage.renew(this.id, profile);
		if (read().open(this.id) == null) {
			if (this.opened || this.snapshot.sessions().containsKey(this.id)) {
				logger.warn(
						"Another instance has ended the session of this process, so this process has lost its locks: silent={}ms."
								+ " Check for long GC pauses and database outages, or raise membership.exclusive.lease.",
						age());
				this.id = newId();
				this.opened = false;
			}
			this.storage.open(this.id, profile);
			read();
		}
		if (!this.opened || this.failure != null || age() > SessionEndReason.STALE_MILLIS) {
			this.steadySince = this.clock.millis();
		}
		this.opened = true;
		this.renewed = begin;
		clearAlarm();
	}

	LeaseSnapshot read() throws SQLException {
		long sent = this.clock.millis();
		LeaseSnapshot read = this.storage.read();
		if (read.now() != 0) {
			this.databaseClock.adjust(read.now(), sent);
		}
		this.snapshot = read;
		return read;
	}

	private synchronized void setAlarm() {
		if (this.alarm == null) {
			this.alarm = this.timer.schedule(this::raiseAlarm, ALARM_MILLIS, TimeUnit.MILLISECONDS);
		}
	}

	/**
	 * Stops new runs, and announces the lost connection so that other instances can take
	 * over before the lease expires. The announcement waits until no job is running, so
	 * that one slow renewal does not end a run.
	 */
	private synchronized void raiseAlarm() {
		if (this.alarm == null || this.snapshot.sessions().isEmpty()) {
			return;
		}
		this.disconnected = true;
		if (this.running.getAsBoolean()) {
			this.alarm = this.timer.schedule(this::raiseAlarm, POSTPONEMENT_MILLIS, TimeUnit.MILLISECONDS);
		}
		else {
			this.hints.sayDisconnected(this.id);
		}
	}

	private synchronized void clearAlarm() {
		if (this.alarm != null) {
			this.alarm.cancel(false);
			this.alarm = null;
		}
		if (this.disconnected) {
			this.disconnected = false;
			this.hints.sayDisconnected(null);
		}
	}

	void succeeded() {
		if (this.failure != null) {
			this.failure = null;
			logger.info("The database is available again, so this instance can run exclusive jobs");
		}
	}

	/**
	 * Records a failed heartbeat, and returns whether the previous one had succeeded.
	 */
	boolean failed(Throwable ex) {
		boolean isFirst = this.failure == null;
		this.failure = ex;
		this.storage.disconnect();
		if (isFirst) {
			logger.warn("This instance cannot run exclusive jobs until the database is available: {}", problem());
		}
		logger.debug("A heartbeat failed", ex);
		return isFirst;
	}

	void close() {
		clearAlarm();
		this.timer.shutdownNow();
		try {
			if (this.opened) {
				this.storage.end(this.id, Long.MAX_VALUE, SessionEndReason.LEFT);
			}
		}
		catch (SQLException | RuntimeException ex) {
			logger.warn(
					"Could not end the session of this process at shutdown. Other instances will end it after a timeout: {}",
					describe(ex));
		}
		this.storage.close();
	}

	long id() {
		return this.id;
	}

	LeaseSnapshot snapshot() {
		return this.snapshot;
	}

	/** Returns the milliseconds since the last renewal. */
	long age() {
		return this.clock.millis() - this.renewed;
	}

	/**
	 * Whether the database has been reachable long enough for other processes to renew
	 * too.
	 */
	boolean isSteady() {
		return this.clock.millis() - this.steadySince > SessionEndReason.STALE_MILLIS;
	}

	/** Whether the last renewal is recent enough for a run to begin. */
	boolean isFresh() {
		return !this.disconnected && age() < SessionEndReason.STALE_MILLIS;
	}

	/** Whether the lease has not expired, so that a run may continue. */
	boolean isValid() {
		return age() < this.lease.toMillis();
	}

	@Nullable Throwable failure() {
		return this.failure;
	}

	/** Describes a failure without the JDBC URL, which may contain a password. */
	static String describe(Throwable failure) {
		return NestedExceptionUtils.getMostSpecificCause(failure).toString().replaceAll("jdbc:\\S+", "jdbc:...");
	}

	/** Returns why the database cannot be used, or {@code null} if it can. */
	@Nullable String problem() {
		Throwable ex = this.failure;
		if (ex != null) {
			return describe(ex);
		}
		return (this.disconnected || (this.snapshot.sessions().isEmpty() && !isFresh()))
				? "The database is not responding" : null;
	}

}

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
 * The row by which this process shows that it is alive. The heartbeat's thread renews it,
 * and any thread may ask for its state.
 */
final class Session {

	private static final Logger logger = LoggerFactory.getLogger(Session.class);

	/** For how long renewals fail or hang until the cluster is told. */
	private static final long ALARM_MILLIS = SessionEndReason.STALE_MILLIS - Heartbeat.PERIOD_MILLIS;

	/** How often an alarm that a run in progress has postponed is checked again. */
	private static final long POSTPONEMENT_MILLIS = 100;

	private final LeaseStorage storage;

	private final ClusterHints hints;

	private final Duration lease;

	private final MonotonicClock clock;

	private final DatabaseClock databaseClock;

	private final BooleanSupplier running;

	/**
	 * The heartbeat's thread cannot raise the alarm, because it is the one that hangs.
	 */
	private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1,
			(task) -> Heartbeat.daemon("membership-exclusive-alarm", task));

	private @Nullable Future<?> alarm;

	private boolean opened;

	private long steadySince;

	private volatile long id = newId();

	private volatile LeaseSnapshot snapshot = LeaseSnapshot.EMPTY;

	/** When the last renewal that succeeded was sent. */
	private volatile long renewed;

	private volatile boolean disconnected;

	private volatile @Nullable Throwable failure;

	/**
	 * Creates a session, which the first renewal opens.
	 * @param running tells whether a job is executing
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

	/** Renews the session, or opens another one if it has ended, and reads the tables. */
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
						"Another instance has ended the session of this process, which has lost its locks: silent={}ms",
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
	 * Begins no more runs, and lets other instances take over before the lease expires.
	 * They are told only between runs, so that one slow renewal does not end a run.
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
			logger.info("Exclusive work goes on: the database answers");
		}
	}

	/** Notes a failed heartbeat, and returns whether the previous one had succeeded. */
	boolean failed(Throwable ex) {
		boolean isFirst = this.failure == null;
		this.failure = ex;
		this.storage.disconnect();
		if (isFirst) {
			logger.warn("Exclusive work is not done here until the database can be used: {}", problem());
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
			logger.warn("Others will end the session of this process, which could not: {}", describe(ex));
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
	 * Tells whether the database has answered for so long that others could renew, too.
	 */
	boolean isSteady() {
		return this.clock.millis() - this.steadySince > SessionEndReason.STALE_MILLIS;
	}

	/** Tells whether a run may begin. */
	boolean isFresh() {
		return !this.disconnected && age() < SessionEndReason.STALE_MILLIS;
	}

	/** Tells whether a run may go on. */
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

	/** Returns why the database cannot be used. */
	@Nullable String problem() {
		Throwable ex = this.failure;
		if (ex != null) {
			return describe(ex);
		}
		return (this.disconnected || (this.snapshot.sessions().isEmpty() && !isFresh()))
				? "The database does not answer" : null;
	}

}

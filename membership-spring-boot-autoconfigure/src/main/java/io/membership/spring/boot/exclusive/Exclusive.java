package io.membership.spring.boot.exclusive;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a bean method on one instance at a time: the instance that holds the named lock in
 * the database. A call on another instance, or during another run under the same lock, is
 * skipped and returns {@code null}. With {@link #keepLock() keepLock = false}, any
 * instance may run it. <pre class="code">
 * &#064;Scheduled(cron = "0 0 2 * * *", zone = "UTC")
 * &#064;Exclusive("payouts")
 * &#064;Transactional
 * void pay() {
 *     payouts.payAllDueAt(Lease.current().triggerTime());
 * }
 * </pre>
 * <p>
 * The method may be {@code @Transactional}, or begin transactions itself. It must not be
 * called within a transaction. Each run is recorded as a {@link JobRun}.
 * <p>
 * An interrupted run of a scheduled job is repeated only if repeating it is known to be
 * safe: the run committed nothing, it stopped because {@link Lease#isValid()} returned
 * {@code false}, or the job is {@link #resumable()}. A run that throws an exception of
 * its own is recorded as failed and is not repeated.
 *
 * @see ExclusiveWork
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface Exclusive {

	/**
	 * The name of the lock, which must be the same on all instances. The name may contain
	 * property placeholders.
	 * @return the lock name, up to 200 characters
	 */
	String value();

	/**
	 * The name of the job, which identifies it among the jobs of its lock. A job without
	 * a name is identified by its bean and method, unless it is the only job of its lock
	 * in the application. Set a name if a lock has several jobs, so that they keep their
	 * runs when their methods are renamed. The name may contain property placeholders.
	 * @return the job's name, up to 200 characters, or an empty string
	 */
	String job() default "";

	/**
	 * Whether the job may run later than its scheduled time. If this attribute is {@code
	 * true}, a cron job that missed its scheduled time runs late. If the job missed
	 * several times, it runs only once, for the latest time. An interrupted run may also
	 * be repeated.
	 * @return {@code false} for a job that must not run late
	 */
	boolean catchUp() default true;

	/**
	 * Whether an interrupted run may be repeated even though it has committed
	 * transactions. Set this attribute if the job finds its remaining work in the
	 * database, or is idempotent.
	 * @return {@code true} to repeat such a run
	 */
	boolean resumable() default false;

	/**
	 * The maximum number of times that an interrupted run is repeated. The limit applies
	 * to each scheduled time, and counts the repetitions on all instances together.
	 * <p>
	 * A run may stop during a shutdown because {@link Lease#isValid()} returned {@code
	 * false}. Repeating such a run does not count toward the limit.
	 * @return the number of retries, zero or more
	 */
	int retries() default 1;

	/**
	 * Whether the holder keeps the lock between runs. With {@code false}, the lock is
	 * held only while the method runs, so a call runs on any instance unless a run is in
	 * progress. Use that for methods that requests or listeners call. It applies to all
	 * uses of the lock's name in the application.
	 * <p>
	 * A skipped method that returns {@link java.util.Optional} then returns an empty one.
	 * An unscheduled call throws a {@code DataAccessException} if the database is not
	 * available.
	 * @return {@code false} to acquire the lock for each run
	 */
	boolean keepLock() default true;

	/**
	 * The longest time that a run may take, such as {@code 10m} or {@code PT10M}. After
	 * that time, its thread is interrupted, its open transactions are rolled back, it can
	 * no longer commit, and the lock is free for later runs. A transaction that always
	 * needs longer therefore never commits. The run is reported and is not repeated. A
	 * call within a run under the same lock has that run's limit. The value may contain
	 * property placeholders.
	 * @return the time limit, or an empty string for none
	 */
	String timeLimit() default "";

}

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
 * skipped and returns {@code null}.
 *
 * <pre>
 * &#64;Scheduled(cron = "0 0 2 * * *")
 * &#64;Exclusive("payouts")
 * &#64;Transactional
 * void pay() {
 *     payouts.payAllDueAt(Lease.current().triggerTime());
 * }
 * </pre>
 *
 * The method may be {@code @Transactional}, or begin transactions itself. It must not be
 * called within a transaction. Each run is recorded as a {@link JobRun}.
 * <p>
 * An interrupted run of a scheduled job is repeated only if that is known to be safe: it
 * committed nothing, it stopped because {@link Lease#isValid()} returned {@code false},
 * or the job is {@link #resumable()}. A run that throws an exception of its own is
 * recorded as failed and is not repeated.
 *
 * @see ExclusiveWork
 */
@Target({ ElementType.METHOD, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Reflective
public @interface Exclusive {

	/**
	 * The name of the lock, which is the same on all instances. It may contain property
	 * placeholders.
	 * @return up to 200 characters
	 */
	String value();

	/**
	 * Whether the lock holder runs the latest missed trigger time of a cron expression,
	 * and repeats an interrupted run.
	 * @return {@code false} for a job that must not run late
	 */
	boolean catchUp() default true;

	/**
	 * Whether an interrupted run may be repeated although it has committed transactions.
	 * Set it if the job finds its remaining work in the database, or is idempotent.
	 * @return {@code true} to repeat such a run
	 */
	boolean resumable() default false;

	/**
	 * How often the run for one trigger time is repeated after an interruption, on all
	 * instances together. A run that stops for a shutdown, because
	 * {@link Lease#isValid()} returned {@code false}, is resumed without using a retry.
	 * @return zero or more
	 */
	int retries() default 1;

}

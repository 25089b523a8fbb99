package io.membership.spring.boot.autoconfigure.exclusive.internal.recovery;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.membership.concurrent.Threads;
import io.membership.spring.boot.autoconfigure.exclusive.internal.fencing.ExclusiveRun;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.StepExecution;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/**
 * Restarts the Spring Batch executions that a dead process left unfinished. An execution
 * that was launched by an exclusive job is restarted under that job's lock.
 * <p>
 * A process that was presumed dead may only have been paused. If that process resumes,
 * this class prevents it from updating the job repository. Spring Batch's optimistic
 * locking alone would not stop every update. The resumed process could still begin its
 * next step and write the status {@code UNKNOWN}. An execution with that status cannot be
 * restarted.
 */
public final class BatchJobRecovery extends AbstractTaskRecovery {

	private static final Logger logger = LoggerFactory.getLogger(BatchJobRecovery.class);

	private static final int MAX_STALLED_EXECUTIONS = 2;

	private static final ThreadLocal<Restart> CURRENT_RESTART = new ThreadLocal<>();

	/**
	 * The executions that this process is running, by execution id. Each value identifies
	 * the database row that records this process as the execution's owner.
	 */
	private final Map<Long, TaskRow> rows = new ConcurrentHashMap<>();

	public BatchJobRecovery(ListableBeanFactory beans) {
		super("job execution", JobRepository.class, beans);
	}

	@Override
	@Nullable Object intercept(MethodInvocation call, TaskOwnershipTable table) throws Throwable {
		String method = call.getMethod().getName();
		Restart restart = CURRENT_RESTART.get();
		if (method.equals("createJobExecution")) {
			return createExecution(call, restart, table);
		}
		JobExecution execution = (restart == null && (method.startsWith("update") || method.startsWith("create")))
				? execution(call) : null;
		TaskRow row = (execution != null) ? this.rows.get(execution.getId()) : null;
		if (execution == null || row == null) {
			return call.proceed();
		}
		long id = execution.getId();
		if (!row.table().lock(id, row.session())) {
			// Mark the exclusive jobs on this thread as interrupted. Another instance has
			// taken over the execution, so these jobs have lost their locks too. The
			// exception below may never reach the jobs, because Spring Batch may swallow
			// it.
			ExclusiveRun.allOnThisThread()
				.stream()
				.filter((run) -> run.heldLease().row().session() == row.session())
				.forEach(ExclusiveRun::refused);
			throw new OptimisticLockingFailureException("Cannot update Spring Batch job execution " + id
					+ ". Another instance took over the execution after this instance stopped sending "
					+ "heartbeats to the database.");
		}
		Object result = call.proceed();
		if (method.equals("update") && call.getArguments()[0] instanceof JobExecution
				&& !execution.getStatus().isRunning()) {
			row.table().end(id);
			afterCommit(() -> this.rows.remove(id));
		}
		return result;
	}

	private JobExecution createExecution(MethodInvocation call, @Nullable Restart restart, TaskOwnershipTable table)
			throws Throwable {
		if (restart != null) {
			CURRENT_RESTART.remove();
			// Delete the row that records the old execution's owner. The deletion is part
			// of the transaction that creates the new execution. If two instances
			// compete, only one can delete the row, so only one restarts the job.
			Assert.state(restart.table().end(restart.id()),
					"Another instance has already restarted the interrupted Spring Batch job. This instance "
							+ "does not restart it again.");
			afterCommit(() -> restart.executionCreated().complete(true));
		}
		JobExecution execution = (JobExecution) Objects.requireNonNull(call.proceed());
		// Find the lock of the exclusive job that launches this execution. Skip runs that
		// have no start record. Such a run belongs to the recovery code, which also holds
		// a lock but is not an exclusive job.
		TaskOwnershipTable owningTable = ExclusiveRun.allOnThisThread()
			.stream()
			.filter((run) -> run.start() != null)
			.findFirst()
			.map((run) -> table.forLock(run.work()))
			.orElse(table);
		this.rows.put(execution.getId(), new TaskRow(owningTable, owningTable.begin(execution.getId())));
		return execution;
	}

	@Override
	boolean runsUnderLocks() {
		return true;
	}

	private static void afterCommit(Runnable task) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
			@Override
			public void afterCommit() {
				task.run();
			}
		});
	}

	private static @Nullable JobExecution execution(MethodInvocation call) {
		for (Object argument : call.getArguments()) {
			if (argument instanceof StepExecution step) {
				return step.getJobExecution();
			}
			if (argument instanceof JobExecution job) {
				return job;
			}
		}
		return null;
	}

	@Override
	Class<?> restarterType() {
		return JobOperator.class;
	}

	@Override
	void recoverOrphans(Map<String, Long> orphans, TaskOwnershipTable table) {
		orphans.forEach((id, session) -> {
			try {
				if (table.revoke(id, session) && !restart(Long.parseLong(id), table)) {
					table.drop(id, TaskOwnershipTable.NO_OWNER);
				}
			}
			catch (RuntimeException ex) {
				if (table.isLockScoped()) {
					// Rethrow, so that the run is recorded as failed and the caller logs
					// the exception
					throw ex;
				}
				logger.error("Could not restart Spring Batch job execution {}. The restart will be retried.", id, ex);
			}
		});
	}

	/**
	 * Restarts an execution, and returns whether it was restarted. If the execution
	 * belongs to an exclusive job, this method waits until the Batch job has ended, so
	 * that the lock stays held. Otherwise it waits only until the new execution exists.
	 */
	private boolean restart(long id, TaskOwnershipTable table) {
		JobRepository repository = this.beans.getBean(JobRepository.class);
		JobOperator operator = this.beans.getBean(JobOperator.class);
		JobExecution orphan = repository.getJobExecution(id);
		JobExecution last = (orphan != null) ? repository.getLastJobExecution(orphan.getJobInstance()) : null;
		if (orphan == null || last == null || last.getId() != id) {
			return false;
		}
		// Restart a FAILED execution too, because an earlier recovery attempt may have
		// set that status. Do not restart a STOPPING execution, because an operator has
		// asked it to stop.
		boolean shouldRestart = EnumSet.of(BatchStatus.STARTING, BatchStatus.STARTED, BatchStatus.FAILED)
			.contains(orphan.getStatus());
		Restart restart = new Restart(id, table, new CompletableFuture<>());
		if (orphan.getStatus().isRunning()) {
			markFailed(orphan, operator, restart);
		}
		if (shouldRestart && hasStalled(repository.getJobExecutions(orphan.getJobInstance()))) {
			logger.error(
					"A Spring Batch job will no longer be restarted automatically, because its last {} "
							+ "executions ended without committing a chunk: job={} execution={}. Find out why the "
							+ "process that runs the job keeps ending. Then restart the job manually.",
					MAX_STALLED_EXECUTIONS, orphan.getJobInstance().getJobName(), id);
			return false;
		}
		if (shouldRestart) {
			logger.info(
					"Restarting a Spring Batch job that a crashed or stopped instance left unfinished: job={} execution={}",
					orphan.getJobInstance().getJobName(), id);
			if (table.isLockScoped()) {
				launch(orphan, operator, restart);
			}
			else {
				// Use a new thread, because the JobOperator may run the whole job
				// synchronously
				Threads.create("membership-exclusive-job-" + id, () -> launch(orphan, operator, restart)).start();
			}
		}
		return shouldRestart && restart.executionCreated().join();
	}

	/**
	 * Returns whether the latest executions all ended without committing a chunk. Such a
	 * job may be what crashes the process, so restarting it would crash one instance
	 * after another.
	 */
	private static boolean hasStalled(List<JobExecution> executions) {
		return executions.stream()
			.sorted(Comparator.comparingLong(JobExecution::getId).reversed())
			.limit(MAX_STALLED_EXECUTIONS)
			.map(JobExecution::getStepExecutions)
			.filter((steps) -> steps.stream().allMatch((step) -> step.getCommitCount() == 0))
			.count() == MAX_STALLED_EXECUTIONS;
	}

	private static void markFailed(JobExecution orphan, JobOperator operator, Restart restart) {
		// Remove Spring Batch's "recovered" flag, because Spring Batch does not recover
		// an execution that has the flag. For example, execution 1 crashes and gets the
		// flag when it is recovered. Execution 2 restarts the job and inherits the flag.
		// If execution 2 crashes too, the flag would prevent its recovery.
		orphan.getExecutionContext().remove("batch.recovered");
		CURRENT_RESTART.set(restart);
		try {
			operator.recover(orphan);
		}
		finally {
			CURRENT_RESTART.remove();
		}
	}

	private static void launch(JobExecution orphan, JobOperator operator, Restart restart) {
		CURRENT_RESTART.set(restart);
		try {
			operator.restart(orphan);
		}
		catch (Throwable ex) {
			boolean isTransient = Stream.iterate(ex, Objects::nonNull, Throwable::getCause)
				.anyMatch((cause) -> cause instanceof DataAccessException || cause instanceof TransactionException);
			if (!(isTransient && restart.executionCreated().completeExceptionally(ex))) {
				logger.error(
						"Could not restart Spring Batch job execution {}. The restart will not be retried; restart the job manually.",
						orphan.getId(), ex);
			}
		}
		finally {
			CURRENT_RESTART.remove();
			restart.executionCreated().complete(false);
		}
	}

	/** The restart that the current thread is performing. */
	private record Restart(long id, TaskOwnershipTable table, CompletableFuture<Boolean> executionCreated) {
	}

	private record TaskRow(TaskOwnershipTable table, long session) {
	}

}

package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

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
 * Restarts the executions of Spring Batch that a process has left. If that process goes
 * on, the repository refuses it. Versions alone would let it begin its next step, and
 * write UNKNOWN, after which the job cannot be restarted.
 * <p>
 * An execution that began in an exclusive run is restarted under the same lock.
 */
final class BatchHeir extends RepositoryHeir {

	private static final Logger logger = LoggerFactory.getLogger(BatchHeir.class);

	private static final int MAX_STALLED_EXECUTIONS = 2;

	private static final ThreadLocal<Restart> RESTART = new ThreadLocal<>();

	/** The row of each execution of this process. */
	private final Map<Long, TaskRow> rows = new ConcurrentHashMap<>();

	BatchHeir(ListableBeanFactory beans) {
		super("job execution", JobRepository.class, beans);
	}

	@Override
	@Nullable Object watch(MethodInvocation call, TaskTable table) throws Throwable {
		String method = call.getMethod().getName();
		Restart restart = RESTART.get();
		if (method.equals("createJobExecution")) {
			return create(call, restart, table);
		}
		JobExecution execution = (restart == null && (method.startsWith("update") || method.startsWith("create")))
				? execution(call) : null;
		TaskRow row = (execution != null) ? this.rows.get(execution.getId()) : null;
		if (execution == null || row == null) {
			return call.proceed();
		}
		long id = execution.getId();
		if (!row.table().lock(id, row.session())) {
			// The session has ended, which no heartbeat may have noticed yet. Its runs
			// are interrupted, whatever Spring Batch does with the exception.
			ExclusiveRun.all()
				.stream()
				.filter((run) -> run.heldLease().row().session() == row.session())
				.forEach(ExclusiveRun::refused);
			throw new OptimisticLockingFailureException(
					"This process was taken for gone, and the job execution " + id + " was inherited");
		}
		Object result = call.proceed();
		if (method.equals("update") && call.getArguments()[0] instanceof JobExecution
				&& !execution.getStatus().isRunning()) {
			row.table().end(id);
			afterCommit(() -> this.rows.remove(id));
		}
		return result;
	}

	private JobExecution create(MethodInvocation call, @Nullable Restart restart, TaskTable table) throws Throwable {
		if (restart != null) {
			RESTART.remove();
			// The new row replaces the old one, so of two heirs one restarts
			Assert.state(restart.table().end(restart.id()), "Another heir has restarted it");
			afterCommit(() -> restart.begun().complete(true));
		}
		JobExecution execution = (JobExecution) Objects.requireNonNull(call.proceed());
		// The recovery's own lock has no recorded runs, and protects no job
		TaskTable own = ExclusiveRun.all()
			.stream()
			.filter((run) -> run.start() != null)
			.findFirst()
			.map((run) -> table.under(run.work()))
			.orElse(table);
		this.rows.put(execution.getId(), new TaskRow(own, own.begin(execution.getId())));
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
	void inherit(Map<String, Long> orphans, TaskTable table) {
		orphans.forEach((id, session) -> {
			try {
				if (table.seize(id, session) && !restart(Long.parseLong(id), table)) {
					table.drop(id, TaskTable.NOBODY);
				}
			}
			catch (RuntimeException ex) {
				if (table.isUnderLock()) {
					// The run is recorded as failed, and its caller logs the exception
					throw ex;
				}
				logger.error("The job execution {} is not restarted yet", id, ex);
			}
		});
	}

	/**
	 * Returns whether the job was restarted. Under a lock this waits until the job has
	 * ended, and otherwise until its next execution exists.
	 */
	private boolean restart(long id, TaskTable table) {
		JobRepository repository = this.beans.getBean(JobRepository.class);
		JobOperator operator = this.beans.getBean(JobOperator.class);
		JobExecution left = repository.getJobExecution(id);
		JobExecution last = (left != null) ? repository.getLastJobExecution(left.getJobInstance()) : null;
		if (left == null || last == null || last.getId() != id) {
			return false;
		}
		// An earlier recovery leaves FAILED, whereas STOPPING means that an operator
		// stopped it
		boolean isWanted = EnumSet.of(BatchStatus.STARTING, BatchStatus.STARTED, BatchStatus.FAILED)
			.contains(left.getStatus());
		Restart restart = new Restart(id, table, new CompletableFuture<>());
		if (left.getStatus().isRunning()) {
			recover(left, operator, restart);
		}
		if (isWanted && hasStalled(repository.getJobExecutions(left.getJobInstance()))) {
			logger.error(
					"A job is not restarted again, because its last {} executions ended without committing a chunk: job={} execution={}."
							+ " Find out why its process ends, then restart the job yourself.",
					MAX_STALLED_EXECUTIONS, left.getJobInstance().getJobName(), id);
			return false;
		}
		if (isWanted) {
			logger.info("Restarts a job of a process that is gone: job={} execution={}",
					left.getJobInstance().getJobName(), id);
			if (table.isUnderLock()) {
				launch(left, operator, restart);
			}
			else {
				// The operator may run the job on the thread of the call
				Heartbeat.daemon("membership-exclusive-job-" + id, () -> launch(left, operator, restart)).start();
			}
		}
		return isWanted && restart.begun().join();
	}

	/** A job that kills its process must not kill every instance in turn. */
	private static boolean hasStalled(List<JobExecution> executions) {
		return executions.stream()
			.sorted(Comparator.comparingLong(JobExecution::getId).reversed())
			.limit(MAX_STALLED_EXECUTIONS)
			.map(JobExecution::getStepExecutions)
			.filter((steps) -> steps.stream().allMatch((step) -> step.getCommitCount() == 0))
			.count() == MAX_STALLED_EXECUTIONS;
	}

	private static void recover(JobExecution left, JobOperator operator, Restart restart) {
		// An execution has the context of the one before it, and would count as recovered
		left.getExecutionContext().remove("batch.recovered");
		RESTART.set(restart);
		try {
			operator.recover(left);
		}
		finally {
			RESTART.remove();
		}
	}

	private static void launch(JobExecution left, JobOperator operator, Restart restart) {
		RESTART.set(restart);
		try {
			operator.restart(left);
		}
		catch (Throwable ex) {
			boolean mayPass = Stream.iterate(ex, Objects::nonNull, Throwable::getCause)
				.anyMatch((cause) -> cause instanceof DataAccessException || cause instanceof TransactionException);
			if (!(mayPass && restart.begun().completeExceptionally(ex))) {
				logger.error("The restart of the job execution {} failed, and is not repeated", left.getId(), ex);
			}
		}
		finally {
			RESTART.remove();
			restart.begun().complete(false);
		}
	}

	/** The restart that the current thread is performing. */
	private record Restart(long id, TaskTable table, CompletableFuture<Boolean> begun) {
	}

	private record TaskRow(TaskTable table, long session) {
	}

}

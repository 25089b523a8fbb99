package io.membership.spring.boot.autoconfigure.exclusive;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;

import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.internal.CurrentLease;
import io.membership.spring.boot.autoconfigure.internal.DataSourceChoice;
import io.membership.spring.boot.autoconfigure.internal.ExclusiveWorkSwitch;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.internal.trace.MeshTracing;
import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.Heir;
import io.membership.spring.boot.exclusive.Lease;
import io.membership.spring.boot.exclusive.WorkStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.jdbc.metadata.CompositeDataSourcePoolMetadataProvider;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadata;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.jdbc.CannotGetJdbcConnectionException;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.Assert;

/**
 * Runs the exclusive work of an application. It touches neither database nor mesh until
 * there is some. Being in the last phase, it lets runs end before the node leaves.
 * Thread-safe.
 */
final class JdbcExclusiveWork implements ExclusiveWork, ExclusiveWorkSwitch, SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(JdbcExclusiveWork.class);

	private final ConfigurableListableBeanFactory beans;

	private final MembershipExclusiveProperties properties;

	private final String application;

	private final MeshTracing tracing;

	private final MonotonicClock clock;

	private final Map<String, WorkState> works = new ConcurrentSkipListMap<>();

	private final List<Consumer<WorkState>> watchers = new CopyOnWriteArrayList<>();

	private volatile @Nullable Recovery recovery;

	private volatile @Nullable LeaseCoordinator coordinator;

	private volatile boolean needed;

	private volatile boolean prepared;

	private volatile boolean running;

	private volatile boolean allowed = true;

	JdbcExclusiveWork(ConfigurableListableBeanFactory beans, MembershipExclusiveProperties properties,
			String application, MeshTracing tracing, MonotonicClock clock) {
		this.beans = beans;
		this.properties = properties;
		this.application = application;
		this.tracing = tracing;
		this.clock = clock;
	}

	@Override
	public boolean run(String name, Consumer<Lease> job) {
		return run(duty(name), null, job::accept);
	}

	<X extends Throwable> boolean run(WorkState duty, CronJob.@Nullable Turn turn, Body<X> body) throws X {
		for (ExclusiveRun outer : ExclusiveRun.all()) {
			if (outer.heldLease() == duty.heldLease()) {
				body.run(outer);
				return true;
			}
		}
		if (TransactionSynchronizationManager.isActualTransactionActive()) {
			throw new IllegalStateException(
					"The exclusive work '" + duty.name() + "' is called within a transaction, which would be"
							+ " committed after the run, without a guard. Begin the transaction within the work.");
		}
		LeaseCoordinator current = participate();
		if (current != null) {
			current.askFor(duty);
			HeldLease heldLease = duty.begin(turn, current::isOpen);
			if (heldLease != null) {
				perform(duty, new ExclusiveRun(heldLease, current.fence, turn), body, current);
				return true;
			}
		}
		if (!this.running && duty.count("skipped").sum() == 0) {
			logger.warn("Skipped the exclusive work '{}', because the application has not started yet, or has stopped",
					duty.name());
		}
		if (turn != null) {
			turn.passed(false);
		}
		duty.count("skipped").increment();
		return false;
	}

	private <X extends Throwable> void perform(WorkState duty, ExclusiveRun run, Body<X> body, LeaseCoordinator current)
			throws X {
		CronJob.Turn turn = run.unmarked();
		boolean hasReturned = false;
		try {
			CurrentLease.set(run);
			this.tracing.observeWork("exclusive", duty.name(), () -> body.run(run));
			hasReturned = true;
			duty.returned(run.wasGuarded());
		}
		catch (CannotCreateTransactionException | CannotGetJdbcConnectionException ex) {
			run.cutShort();
			duty.starve(this.properties.getLease());
			throw ex;
		}
		finally {
			boolean isCutShort = run.isCutShort() || (hasReturned ? run.heldLease().isOver() : !run.isValid());
			run.end();
			boolean isUnsaved = run.unmarked() != null && !isCutShort;
			if (turn != null) {
				turn.passed(isUnsaved);
				if (isCutShort && run.unmarked() != null && turn.hasSecondTry()) {
					// Only the next epoch knows whether a commit has arrived after all
					run.heldLease().end();
				}
			}
			duty.count(run.heldLease().isOver() ? "lost" : "run").increment();
			duty.end();
			if (isCutShort || isUnsaved || !current.isOpen()) {
				current.wake();
			}
		}
	}

	@Override
	public long processId() {
		LeaseCoordinator current = participate();
		Assert.state(current != null,
				"The process has no id before the application has started, or after it has stopped");
		return current.session.id();
	}

	/** Returns some work, which this process offers from now on. */
	WorkState duty(String name) {
		WorkState known = this.works.get(name);
		if (known != null) {
			return known;
		}
		WorkState duty = this.works.computeIfAbsent(name, (key) -> new WorkState(key, this.clock));
		this.watchers.forEach((watcher) -> watcher.accept(duty));
		return duty;
	}

	Collection<WorkState> works() {
		return this.works.values();
	}

	/** Tells of each work, now and later, at least once. */
	void watch(Consumer<WorkState> watcher) {
		this.watchers.add(watcher);
		works().forEach(watcher);
	}

	@Nullable LeaseCoordinator coordinator() {
		return this.coordinator;
	}

	/** Takes part from now on, or from the start of the application. */
	@Nullable LeaseCoordinator participate() {
		if (this.coordinator != null) {
			return this.coordinator;
		}
		this.needed = true;
		if (!this.prepared) {
			return null;
		}
		// Beans are not asked for under the lock: their creation may lead here
		DataSource dataSource = dataSource();
		Membership node = this.beans.getBeanProvider(Membership.class).getIfAvailable();
		guardManagers();
		synchronized (this) {
			if (this.coordinator == null && this.prepared) {
				LeaseCoordinator next = new LeaseCoordinator(dataSource, node, this.properties, works(), this.recovery,
						() -> this.allowed && this.running, this.clock);
				next.start();
				this.coordinator = next;
			}
			return this.coordinator;
		}
	}

	private DataSource dataSource() {
		String property = MembershipExclusiveProperties.PREFIX + ".data-source";
		String name = this.properties.getDataSource();
		DataSource dataSource = DataSourceChoice.of(this.beans, property, name)
			.orElseThrow(() -> new InvalidMembershipPropertyException(property, name,
					"The application has exclusive work, and no DataSource",
					"Set 'spring.datasource.url', or use @OwnerOnly for work that may run twice."));
		DataSourcePoolMetadata pool = new CompositeDataSourcePoolMetadataProvider(
				this.beans.getBeanProvider(DataSourcePoolMetadataProvider.class).stream().toList())
			.getDataSourcePoolMetadata(dataSource);
		if (pool != null && Objects.equals(pool.getMax(), 1)) {
			throw new InvalidMembershipPropertyException(property, name,
					"Its pool has one connection, which exclusive work would keep", "Allow the pool two or more.");
		}
		return dataSource;
	}

	/**
	 * Also those that no post-processor has seen: of parents, or registered as objects.
	 */
	private void guardManagers() {
		BeanFactoryUtils.beansOfTypeIncludingAncestors(this.beans, PlatformTransactionManager.class, false, true)
			.forEach((name, manager) -> Assert.state(TransactionGuard.install(name, manager),
					() -> "Exclusive work cannot guard the transaction manager '" + name
							+ "'. Use one that is a ConfigurableTransactionManager and not for JTA,"
							+ " such as JdbcTransactionManager or JpaTransactionManager."));
	}

	@Override
	public void setAllowed(boolean allowed) {
		this.allowed = allowed;
		if (!allowed) {
			works().forEach(WorkState::lose);
		}
		awaitHeartbeat();
	}

	private void awaitHeartbeat() {
		LeaseCoordinator current = this.coordinator;
		if (current != null && current.session.problem() == null) {
			current.awaitHeartbeat();
		}
	}

	@Override
	public List<WorkStatus> status() {
		LeaseCoordinator current = this.coordinator;
		return (current != null)
				? new StatusReport(current.session, current.hints, current.election, this.properties.getLease())
					.of(this.works.keySet())
				: List.of();
	}

	/**
	 * Opens the session if anything will need it. No work is offered before the start.
	 */
	void prepare() {
		if (this.prepared) {
			return;
		}
		List<Heir> heirs = new ArrayList<>(this.beans.getBeansOfType(Heir.class).values());
		AnnotationAwareOrderComparator.sort(heirs);
		List<RepositoryHeir> libraries = this.beans.getBeansOfType(RepositoryHeir.class)
			.values()
			.stream()
			.filter(RepositoryHeir::hasRepository)
			.toList();
		if (!heirs.isEmpty() || !libraries.isEmpty()) {
			this.recovery = new Recovery(duty("heir of " + this.application), this, heirs, libraries,
					this.properties.getLease(), this.clock);
		}
		this.prepared = true;
		// Who has it injected shall hear of a wrong database now, not at the first call
		if (this.needed || this.recovery != null || isInjected()) {
			LeaseCoordinator current = Objects.requireNonNull(participate());
			libraries.forEach((library) -> library.attach(current, this.application));
		}
	}

	/**
	 * A bean that collects all of some kind does not mean this one, and gets the span
	 * too. So this class must have no interface of Spring or Java that the span lacks.
	 */
	private boolean isInjected() {
		return !dependents(SessionSpan.class).containsAll(dependents(JdbcExclusiveWork.class));
	}

	private List<String> dependents(Class<?> type) {
		return Stream.of(this.beans.getBeanNamesForType(type))
			.flatMap((name) -> Stream.of(this.beans.getDependentBeans(name)))
			.toList();
	}

	@Override
	public void start() {
		prepare();
		this.running = true;
		awaitHeartbeat();
	}

	@Override
	public void stop(Runnable callback) {
		LeaseCoordinator current;
		synchronized (this) {
			this.running = false;
			current = this.coordinator;
		}
		if (current != null) {
			current.drain(callback);
		}
		else {
			callback.run();
		}
	}

	@Override
	public synchronized void stop() {
		this.prepared = false;
		this.running = false;
		if (this.coordinator != null) {
			this.coordinator.close();
			this.coordinator = null;
		}
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** What a run does. */
	interface Body<X extends Throwable> {

		void run(Lease lease) throws X;

	}

}

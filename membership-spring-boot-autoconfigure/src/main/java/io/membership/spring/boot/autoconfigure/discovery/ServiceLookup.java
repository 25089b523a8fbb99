package io.membership.spring.boot.autoconfigure.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.MemberStatus;
import io.membership.spring.boot.autoconfigure.internal.NodeCompanion;
import io.membership.spring.boot.autoconfigure.internal.node.EarlyLookup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.context.ApplicationListener;

/**
 * Looks up service instances for the discovery clients. Lookups normally read the
 * {@link ServiceIndex}, which is incomplete during startup. Before the node starts, a
 * lookup that finds nothing therefore queries the seeds. Shortly after the node starts,
 * it waits for the node to learn about the other members. Thread-safe.
 */
final class ServiceLookup extends NodeCompanion
		implements ServiceChangeListener, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

	private static final Logger logger = LoggerFactory.getLogger(ServiceLookup.class);

	/** How long after the node starts its member list may still be incomplete. */
	private static final Duration JOINING = Duration.ofSeconds(2);

	private final ServiceIndex index;

	private final ServiceInstanceFactory instanceFactory;

	private final Supplier<EarlyLookup> seeds;

	/**
	 * The instances that the seeds reported. Its lock allows one seed query at a time.
	 */
	private final ServiceIndex heard = new ServiceIndex();

	/**
	 * The time left for seed queries. All lookups share this budget, so many missing
	 * services delay startup no longer than one.
	 */
	private Duration patience = Duration.ofSeconds(3);

	private volatile boolean early;

	private volatile long joinedByNanos;

	/**
	 * Creates a lookup.
	 * @param seeds creates a client that queries the seeds
	 * @param isReal whether the node uses the real network and clock; lookups never wait
	 * in a simulation
	 * @param membershipPhase the lifecycle phase of the node
	 */
	ServiceLookup(ServiceIndex index, ServiceInstanceFactory instanceFactory, Supplier<EarlyLookup> seeds,
			boolean isReal, int membershipPhase) {
		super(within(membershipPhase));
		this.index = index;
		this.instanceFactory = instanceFactory;
		this.seeds = seeds;
		this.early = isReal;
	}

	List<ServiceInstance> instances(String service) {
		return find((known) -> known.instances(service));
	}

	List<String> services() {
		return find(ServiceIndex::services);
	}

	/**
	 * Returns whether a lookup may block. Lookups never block on the node's own threads.
	 */
	boolean mayWait() {
		return this.early && (!isRunning() || System.nanoTime() - this.joinedByNanos < 0)
				&& !Thread.currentThread().getName().startsWith("membership-");
	}

	private <T> List<T> find(Function<ServiceIndex, List<T>> question) {
		List<T> known = question.apply(this.index);
		if (!known.isEmpty() || !mayWait()) {
			return known;
		}
		return isRunning() ? awaitNode(question) : askSeeds(question);
	}

	private <T> List<T> askSeeds(Function<ServiceIndex, List<T>> question) {
		synchronized (this.heard) {
			if (question.apply(this.heard).isEmpty() && this.patience.toMillis() > 0) {
				visit(() -> !question.apply(this.heard).isEmpty());
			}
			return question.apply(this.heard);
		}
	}

	private void visit(BooleanSupplier isAnswered) {
		EarlyLookup mesh = this.seeds.get();
		if (!mesh.isPossible()) {
			this.patience = Duration.ZERO;
			logger.warn("A service lookup found nothing because the node has not started yet. Set 'membership.seeds'"
					+ " to allow lookups during startup, or make the call in an ApplicationRunner.");
			return;
		}
		long begin = System.nanoTime();
		mesh.find((member) -> {
			this.heard.update(member.uri(),
					(member.status() == MemberStatus.ALIVE) ? this.instanceFactory.create(member) : null);
			return isAnswered.getAsBoolean();
		}, this.patience);
		this.patience = this.patience.minusNanos(System.nanoTime() - begin);
	}

	private synchronized <T> List<T> awaitNode(Function<ServiceIndex, List<T>> question) {
		try {
			while (question.apply(this.index).isEmpty() && mayWait()) {
				TimeUnit.NANOSECONDS.timedWait(this, this.joinedByNanos - System.nanoTime());
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		return question.apply(this.index);
	}

	@Override
	public synchronized void servicesChanged(Set<String> services, long version) {
		notifyAll();
	}

	/**
	 * Disables waiting once the application is ready, so incoming requests never block.
	 */
	@Override
	public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
		if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC && isRunning()) {
			this.early = false;
		}
	}

	@Override
	public void start() {
		this.joinedByNanos = System.nanoTime() + JOINING.toNanos();
		setRunning(true);
	}

	@Override
	public void stop() {
		this.early = false;
		setRunning(false);
	}

}

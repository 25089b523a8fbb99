package io.membership.spring.boot.autoconfigure.ownership;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

import io.membership.Membership;
import io.membership.Ownership;
import io.membership.net.Platform;
import io.membership.spring.boot.autoconfigure.internal.Tally;
import io.membership.spring.boot.autoconfigure.internal.WorkMethodPostProcessor;
import io.membership.spring.boot.ownership.OwnerOnly;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * The registry of one application context's owner-only jobs and roles. Contexts that
 * share a node also share these entries, and the node remains a candidate as long as any
 * context uses the entry. Thread-safe.
 * <p>
 * The node is registered as a candidate after all singletons are created and before it
 * starts, so other members learn of the node and its jobs together. This bean is in the
 * last lifecycle phase, so roles are revoked before the node leaves and other instances
 * take over.
 */
final class OwnedWork implements SmartInitializingSingleton, SmartLifecycle, DisposableBean,
		ApplicationListener<ApplicationContextEvent> {

	private static final Logger logger = LoggerFactory.getLogger(OwnedWork.class);

	private static final Tally CALLS = new Tally("membership.ownership.calls",
			"Calls of @OwnerOnly methods that were run or skipped", "work", "outcome");

	private final AbstractApplicationContext context;

	private final MembershipOwnershipProperties properties;

	/**
	 * The registry of the topmost context with the same node. Its monitor guards all
	 * registries of that node.
	 */
	private final OwnedWork root;

	/** The registries of all contexts that share the node. */
	private final List<OwnedWork> all;

	private final Map<String, OwnedRole> works = new ConcurrentSkipListMap<>();

	private boolean complete;

	private volatile boolean running;

	OwnedWork(AbstractApplicationContext context, MembershipOwnershipProperties properties) {
		this.context = context;
		this.properties = properties;
		OwnedWork above = above(context);
		this.root = (above != null) ? above.root : this;
		this.all = (above != null) ? above.all : new CopyOnWriteArrayList<>();
		this.all.add(this);
	}

	/**
	 * Returns the registry of the nearest ancestor context with the same node, if any.
	 */
	private static @Nullable OwnedWork above(ApplicationContext context) {
		ApplicationContext parent = context.getParent();
		if (!(parent instanceof ConfigurableApplicationContext open && open.isActive())
				|| has(context, Membership.class)) {
			return null;
		}
		return has(parent, OwnedWork.class) ? parent.getBean(OwnedWork.class) : above(parent);
	}

	private static boolean has(ApplicationContext context, Class<?> type) {
		return context.getBeanNamesForType(type, true, false).length > 0;
	}

	/**
	 * Returns the entry for a name, registering it on first use. Lazy beans can add names
	 * at any time.
	 */
	OwnedRole work(String name) {
		OwnedRole known = this.works.get(name);
		if (known != null) {
			return known;
		}
		Platform platform = this.context.getBeanProvider(Platform.class).getIfAvailable(() -> Platform.REAL);
		OwnedRole work;
		synchronized (this.root) {
			work = shared().stream()
				.filter((other) -> other.name().equals(name))
				.findAny()
				.orElseGet(() -> new OwnedRole(name, this.properties, platform));
			this.works.put(name, work);
			if (!this.complete) {
				return work;
			}
		}
		takePart(work);
		return work;
	}

	private List<OwnedRole> shared() {
		return this.all.stream().flatMap((other) -> other.works.values().stream()).distinct().toList();
	}

	@Override
	public void afterSingletonsInstantiated() {
		this.properties.getRoles().forEach((name) -> work(name).announceIn(this.root.context));
		synchronized (this.root) {
			this.complete = true;
		}
		this.works.values().forEach(this::takePart);
		if (!this.works.isEmpty() && node() == null) {
			logger.warn(
					"This application has no membership node, so it runs {} without coordination. If several instances run, check membership.enabled.",
					this.works.keySet());
		}
	}

	private @Nullable Membership node() {
		return this.context.getBeanProvider(Membership.class).getIfAvailable();
	}

	private void takePart(OwnedRole work) {
		Membership node = node();
		if (node != null && work.takePartAt(node)) {
			logger.info("Registered as an ownership candidate: name={} weight={} minimumMembers={}", work,
					this.properties.getWeight(), this.properties.getMinimumMembers());
		}
		if (this.root.running) {
			work.start();
		}
	}

	/** Returns whether this instance should run the call, and counts the outcome. */
	boolean claim(OwnedRole work, Method method) {
		boolean isEarly = work.earlyCalls().isEarly();
		boolean isMine = work.isShared() ? work.isOwned() : isOwnedUnshared(work);
		if (!isMine) {
			if (isEarly) {
				work.earlyCalls().skipped(method);
			}
			logger.debug("Skipped an @OwnerOnly call because this instance is not the owner: name={}", work);
		}
		CALLS.count(this.context.getBeanFactory(), work.name(), isMine ? "run" : "skipped");
		return isMine;
	}

	/**
	 * Checks ownership when no candidate is registered: during bean creation, without a
	 * node, or with a mocked node.
	 */
	private boolean isOwnedUnshared(OwnedRole work) {
		Membership node = node();
		Ownership ownership = (node != null) ? node.ownership(work.name()) : null;
		return ownership == null || ownership.isMine();
	}

	@Override
	public void onApplicationEvent(ApplicationContextEvent event) {
		if (event.getApplicationContext() instanceof AbstractApplicationContext other && above(other) == this) {
			if (event instanceof ContextClosedEvent) {
				shared().forEach((work) -> work.endIn(other));
			}
			else if (event instanceof ContextRefreshedEvent && !has(other, OwnedWork.class)) {
				warnOfUnguardedBeans(other);
			}
		}
	}

	/**
	 * Warns about annotated beans that are not intercepted. {@link OwnerOnlyInChildren}
	 * applies only to child contexts that Spring Boot starts.
	 */
	private static void warnOfUnguardedBeans(ApplicationContext child) {
		for (String name : WorkMethodPostProcessor.beans(child, OwnerOnly.class)) {
			logger.warn(
					"@OwnerOnly has no effect on the bean '{}', which runs on every instance: its context has no auto-configuration."
							+ " Add @ImportAutoConfiguration(MembershipOwnershipAutoConfiguration.class) there.",
					name);
		}
	}

	@Override
	public boolean supportsAsyncExecution() {
		return false;
	}

	@Override
	public void start() {
		this.running = true;
		if (this.root == this) {
			shared().forEach(OwnedRole::start);
		}
	}

	@Override
	public void stop() {
		if (this.root == this) {
			shared().forEach(OwnedRole::stop);
		}
		this.running = false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** Withdraws from the jobs and roles that no remaining context uses. */
	@Override
	public void destroy() {
		List<OwnedRole> unused = new ArrayList<>(this.works.values());
		synchronized (this.root) {
			this.all.remove(this);
			unused.removeAll(shared());
		}
		unused.forEach(OwnedRole::close);
	}

}

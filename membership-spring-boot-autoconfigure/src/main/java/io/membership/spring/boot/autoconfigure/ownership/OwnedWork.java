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
 * The work of one context: of its methods that only the owner runs, and of its roles.
 * Contexts that share a node share their work, and the node takes part in it as long as
 * one of them has it. Thread-safe.
 * <p>
 * It begins to take part when all beans are there, which is before the node starts, so
 * that others hear of both at once. Being in the last phase, the work ends before the
 * node leaves and others take over.
 */
final class OwnedWork implements SmartInitializingSingleton, SmartLifecycle, DisposableBean,
		ApplicationListener<ApplicationContextEvent> {

	private static final Logger logger = LoggerFactory.getLogger(OwnedWork.class);

	private static final Tally CALLS = new Tally("membership.ownership.calls",
			"Calls of methods that only the owner of some work runs", "work", "outcome");

	private final AbstractApplicationContext context;

	private final MembershipOwnershipProperties properties;

	/** That of the highest context with the same node, whose lock guards all of them. */
	private final OwnedWork root;

	/** Those of all contexts with this node. */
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

	/** Returns that of the nearest ancestor with the same node. */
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
	 * Returns some work, which this context has from now on: lazy beans may add more at
	 * any time.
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
			logger.warn("There is no node, so this instance does all of {}, whatever others do", this.works.keySet());
		}
	}

	private @Nullable Membership node() {
		return this.context.getBeanProvider(Membership.class).getIfAvailable();
	}

	private void takePart(OwnedRole work) {
		Membership node = node();
		if (node != null && work.takePartAt(node)) {
			logger.info("Takes part in work: name={} weight={} minimumMembers={}", work, this.properties.getWeight(),
					this.properties.getMinimumMembers());
		}
		if (this.root.running) {
			work.start();
		}
	}

	/** Tells whether to run a call, which is counted. */
	boolean claim(OwnedRole work, Method method) {
		boolean isEarly = work.earlyCalls().isEarly();
		boolean isMine = work.isShared() ? work.isOwned() : isOwnedUnshared(work);
		if (!isMine) {
			if (isEarly) {
				work.earlyCalls().skipped(method);
			}
			logger.debug("Skipped, because another instance does it, or nobody for a moment: name={}", work);
		}
		CALLS.count(this.context.getBeanFactory(), work.name(), isMine ? "run" : "skipped");
		return isMine;
	}

	/** While beans are created, and where there is no node or a mock of one. */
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

	/** {@link OwnerOnlyInChildren} reaches only those that Spring Boot starts. */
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

	/** What no context does any more is left to other instances. */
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

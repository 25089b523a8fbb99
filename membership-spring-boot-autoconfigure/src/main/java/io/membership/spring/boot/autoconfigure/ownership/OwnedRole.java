package io.membership.spring.boot.autoconfigure.ownership;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

import io.membership.Membership;
import io.membership.Ownership;
import io.membership.OwnershipListener;
import io.membership.net.Platform;
import io.membership.node.ListenerCalls;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.support.AbstractApplicationContext;

/**
 * The part of this instance in one kind of work. Says when it takes the work over and
 * gives it up, on a thread of its own: what takes long holds up no other role.
 * Thread-safe.
 */
final class OwnedRole implements OwnershipListener {

	private static final Logger logger = LoggerFactory.getLogger(OwnedRole.class);

	/** How long a shutdown waits for whoever begins with the work just then. */
	private static final long PATIENCE_SECONDS = 10;

	private final String name;

	private final MembershipOwnershipProperties properties;

	private final ListenerCalls thread;

	private final EarlyCalls earlyCalls;

	private final ReentrantLock lock = new ReentrantLock();

	/** None without a node. */
	private volatile @Nullable Ownership ownership;

	/** None if only methods do the work. */
	private volatile @Nullable StandingWork standing;

	private volatile boolean running;

	/** Whether this instance leaves the work to others as long as there are any. */
	private volatile boolean yielding;

	/** What the log and the listeners know. */
	private volatile boolean granted;

	OwnedRole(String name, MembershipOwnershipProperties properties, Platform platform) {
		this.name = name;
		this.properties = properties;
		this.thread = ListenerCalls.start("membership-role-" + name, platform::createEventThread);
		this.earlyCalls = new EarlyCalls(name, properties.getStartupTimeout(), platform);
	}

	String name() {
		return this.name;
	}

	EarlyCalls earlyCalls() {
		return this.earlyCalls;
	}

	/** Lets a node take part, and returns whether that is new. */
	synchronized boolean takePartAt(Membership node) {
		Ownership work = node.ownership(this.name);
		// A mock has none
		if (isShared() || work == null) {
			return false;
		}
		work.setMinimumMembers(this.properties.getMinimumMembers());
		work.takePart(this.properties.getWeight());
		this.earlyCalls.watch(node);
		this.ownership = work;
		return true;
	}

	/** Makes it standing work, of which the listeners of an application hear. */
	void announceIn(AbstractApplicationContext context) {
		if (this.standing == null) {
			StandingWork added = new StandingWork(this, context);
			soon(() -> {
				if (this.standing == null) {
					this.standing = added;
					if (this.granted) {
						added.tell();
					}
				}
			});
		}
	}

	/** Whether a node takes part. */
	boolean isShared() {
		return this.ownership != null;
	}

	/** Whether the node owns the work, or there is none. */
	boolean isOwned() {
		Ownership work = this.ownership;
		return work == null || work.isMine();
	}

	/** Whether this instance was told to begin with the work, and not to end with it. */
	boolean isGranted() {
		return this.granted;
	}

	/**
	 * Whether this instance may go on with the work, which it may have to end before it
	 * is told.
	 */
	boolean isMine() {
		return this.running && !this.yielding && isOwned();
	}

	synchronized void start() {
		if (!this.running) {
			this.running = true;
			this.earlyCalls.start();
			if (this.ownership != null) {
				this.ownership.addListener(this);
			}
			soon(this::update);
		}
	}

	/** Returns when the work has ended here. */
	void stop() {
		this.running = false;
		this.earlyCalls.stop();
		if (this.ownership != null) {
			this.ownership.removeListener(this);
		}
		end(this::update);
	}

	/** Returns when the work has ended in a context that closes. */
	void endIn(AbstractApplicationContext closing) {
		if (!this.running) {
			// The stop has waited for all contexts, and a load balancer has one for each
			// service
			return;
		}
		end(() -> {
			if (this.granted && this.standing != null) {
				this.standing.endIn(closing);
			}
		});
	}

	private void end(Runnable ending) {
		// Whoever is told that the work ends may stop the application, and wait for this
		if (this.granted && !inTime(ending)) {
			logger.warn("Another instance may begin before this one has ended, because a listener takes long: name={}",
					this.name);
			soon(ending);
		}
	}

	private boolean inTime(Runnable task) {
		try {
			if (this.lock.tryLock(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
				try {
					task.run();
					return true;
				}
				finally {
					this.lock.unlock();
				}
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		return false;
	}

	/** Ends the threads, and the part in the work if the node goes on. */
	void close() {
		if (this.running) {
			stop();
			if (this.ownership != null) {
				this.ownership.withdraw();
			}
		}
		this.earlyCalls.close();
		this.thread.close();
	}

	/** Leaves the work to another instance, if this one has it and there is another. */
	void passOn() {
		if (this.granted && isShared()) {
			this.yielding = true;
			soon(this::update);
		}
	}

	@Override
	public void onOwnersChanged(Ownership work) {
		this.earlyCalls.check();
		soon(this::update);
	}

	/** Runs a task on the thread of the role, while nobody else calls its listeners. */
	void soon(Runnable task) {
		boolean isTaken = this.thread.call(() -> {
			this.lock.lock();
			try {
				task.run();
			}
			finally {
				this.lock.unlock();
			}
		});
		if (!isTaken) {
			logger.debug("Too late for a change: name={}", this.name);
		}
	}

	private void update() {
		// It may change again while listeners are at it
		while (isMine() != this.granted) {
			this.granted = !this.granted;
			logger.info(this.granted ? "Does the work from now on: name={}" : "Does the work no longer: name={}",
					this.name);
			if (this.standing != null) {
				this.standing.tell();
			}
		}
		if (this.yielding && this.running && this.ownership != null) {
			yieldTo(this.ownership);
		}
	}

	/** Takes part again when too few others do. */
	private void yieldTo(Ownership work) {
		work.withdraw();
		int minimum = this.properties.getMinimumMembers();
		if (work.owners(Ownership.WHOLE, minimum).size() < minimum) {
			work.takePart(this.properties.getWeight());
			this.yielding = false;
		}
	}

	@Override
	public String toString() {
		return this.name;
	}

}

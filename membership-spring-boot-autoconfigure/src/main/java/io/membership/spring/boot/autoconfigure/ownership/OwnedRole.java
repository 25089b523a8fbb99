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
 * Tracks whether this instance owns one named job or role, and notifies listeners when it
 * gains or loses ownership. Each role has its own thread, so a slow listener does not
 * delay other roles. Thread-safe.
 */
final class OwnedRole implements OwnershipListener {

	private static final Logger logger = LoggerFactory.getLogger(OwnedRole.class);

	/**
	 * How long shutdown waits for a listener that is still handling an ownership change.
	 */
	private static final long PATIENCE_SECONDS = 10;

	private final String name;

	private final MembershipOwnershipProperties properties;

	private final ListenerCalls thread;

	private final EarlyCalls earlyCalls;

	private final ReentrantLock lock = new ReentrantLock();

	/** {@code null} if there is no node. */
	private volatile @Nullable Ownership ownership;

	/**
	 * {@code null} if only annotated methods use the name, so that no events are
	 * published.
	 */
	private volatile @Nullable StandingWork standing;

	private volatile boolean running;

	/**
	 * Whether this instance has yielded the role. It stays withdrawn while enough other
	 * candidates exist.
	 */
	private volatile boolean yielding;

	/** The ownership state that was last logged and published to listeners. */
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

	/**
	 * Registers the node as a candidate, and returns whether this call registered it.
	 */
	synchronized boolean takePartAt(Membership node) {
		Ownership work = node.ownership(this.name);
		// A mocked Membership returns null
		if (isShared() || work == null) {
			return false;
		}
		work.setMinimumMembers(this.properties.getMinimumMembers());
		work.takePart(this.properties.getWeight());
		this.earlyCalls.watch(node);
		this.ownership = work;
		return true;
	}

	/**
	 * Enables the publication of ownership events for this role in the given context and
	 * its descendants.
	 */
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

	/** Returns whether a node is registered as a candidate. */
	boolean isShared() {
		return this.ownership != null;
	}

	/**
	 * Returns whether the node is the owner. Without a node, this instance is always the
	 * owner.
	 */
	boolean isOwned() {
		Ownership work = this.ownership;
		return work == null || work.isMine();
	}

	/** Returns whether the last change published to listeners granted the role. */
	boolean isGranted() {
		return this.granted;
	}

	/**
	 * Returns whether this instance should hold the role now. The result can change
	 * before listeners are notified.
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

	/** Revokes the role and waits for the listeners to finish. */
	void stop() {
		this.running = false;
		this.earlyCalls.stop();
		if (this.ownership != null) {
			this.ownership.removeListener(this);
		}
		end(this::update);
	}

	/**
	 * Revokes the role in one closing context and waits for that context's listeners to
	 * finish.
	 */
	void endIn(AbstractApplicationContext closing) {
		if (!this.running) {
			// Stopping already covered all contexts. Do not wait again for each one: a
			// load balancer has one per service
			return;
		}
		end(() -> {
			if (this.granted && this.standing != null) {
				this.standing.endIn(closing);
			}
		});
	}

	private void end(Runnable ending) {
		// The wait is bounded, because a listener may stop the application and then wait
		// for this thread
		if (this.granted && !inTime(ending)) {
			logger.warn(
					"Timed out waiting for an ownership listener, so another instance may take over before this one has stopped. Check for listeners that block: name={}",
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

	/**
	 * Stops the threads. If the role is still running, also withdraws the node as a
	 * candidate.
	 */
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

	/**
	 * Yields the role to another instance, if this instance holds it and another
	 * candidate exists.
	 */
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

	/**
	 * Runs a task on the role's thread, holding the lock that serializes listener calls.
	 */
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
			logger.debug("Ignored an ownership change because the role is closed: name={}", this.name);
		}
	}

	private void update() {
		// Ownership may change again while the listeners run
		while (isMine() != this.granted) {
			this.granted = !this.granted;
			logger.info(this.granted ? "Acquired ownership: name={}" : "Released ownership: name={}", this.name);
			if (this.standing != null) {
				this.standing.tell();
			}
		}
		if (this.yielding && this.running && this.ownership != null) {
			yieldTo(this.ownership);
		}
	}

	/**
	 * Withdraws this node, and registers it again if too few other candidates remain.
	 */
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

package io.membership.spring.boot.test;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.messages.ClusterMessages;
import io.membership.test.VirtualHost;
import org.jspecify.annotations.Nullable;

/**
 * Another member of the in-memory cluster of the application under test. A peer runs the
 * real engine. Each action advances virtual time until the application has observed the
 * change, and returns after the application's listeners have run. Not thread-safe.
 * <pre class="code">
 * TestPeer peer = mesh.addPeer("b:3301").payload("zone", "eu-1");
 * peer.suspect();
 * peer.recover();
 * </pre>
 */
public sealed class TestPeer permits TestInstance {

	private final TestMesh cluster;

	private final VirtualHost host;

	private final Membership membership;

	private boolean frozen;

	private boolean isolated;

	private @Nullable ClusterMessages messages;

	TestPeer(TestMesh cluster, VirtualHost host, Membership membership) {
		this.cluster = cluster;
		this.host = host;
		this.membership = membership;
	}

	/**
	 * Returns the URI of this peer.
	 * @return the URI
	 */
	public MemberUri uri() {
		return this.membership.myself().uri();
	}

	/**
	 * Returns this peer's node, for inspecting its member list or for operations that
	 * this class does not offer. Calls on the node do not advance virtual time; use
	 * {@link TestMesh#run} or {@link TestMesh#runUntil} afterward.
	 * @return the node
	 */
	public Membership membership() {
		return this.membership;
	}

	/**
	 * Returns this peer's typed messages, which use the application's JSON mapping.
	 * Virtual time is paused while a listener or a handler runs, so they must not block.
	 * Call {@link TestMesh#run} after subscribing, so that the other members learn of the
	 * topic. Calling {@code join()} on the future of a request also advances the time.
	 * @return the typed messages
	 */
	public ClusterMessages messages() {
		if (this.messages == null) {
			this.messages = this.cluster.createMessages(this.membership);
		}
		return this.messages;
	}

	/**
	 * Sets an entry of this peer's payload, and waits until the application has received
	 * it.
	 * @param key the key of the entry
	 * @param value the value, see {@link Membership#setPayload(String, Object)}
	 * @return this peer
	 * @throws IllegalStateException if this peer has stopped
	 * @throws AssertionError if the application does not receive the change
	 */
	public TestPeer payload(String key, @Nullable Object value) {
		assertRunning();
		this.membership.setPayload(key, value);
		this.cluster.await("the payload of " + uri() + " is known", () -> this.cluster.knowsPayload(this));
		return this;
	}

	/**
	 * Pauses this peer, as a long GC pause would, and waits until the application
	 * suspects it. If virtual time advances further without a call of {@link #recover()},
	 * the peer is declared dead.
	 * @return this peer
	 * @throws IllegalStateException if this peer has stopped
	 * @throws AssertionError if the application does not suspect the peer
	 */
	public TestPeer suspect() {
		assertRunning();
		this.frozen = true;
		this.host.freeze();
		return awaitStatus(MemberStatus.SUSPECT);
	}

	/**
	 * Resumes this peer, so that it refutes the suspicion, and waits until the
	 * application sees it as alive.
	 * @return this peer
	 * @throws IllegalStateException if this peer has stopped
	 * @throws AssertionError if the application does not see the peer as alive
	 */
	public TestPeer recover() {
		assertRunning();
		this.frozen = false;
		this.host.thaw();
		return awaitStatus(MemberStatus.ALIVE);
	}

	/**
	 * Stops this peer abruptly, as if its process were killed, and waits until the
	 * application declares it dead. The peer always becomes suspect first, because peers
	 * have no lifelines, which are the idle TCP connections that detect a crash.
	 * @throws IllegalStateException if this peer has already stopped
	 * @throws AssertionError if the application does not declare the peer dead
	 */
	public void kill() {
		assertRunning();
		crash();
		awaitStatus(MemberStatus.DEAD);
	}

	/**
	 * Makes this peer leave gracefully, and waits until the application has observed the
	 * leave.
	 * @throws IllegalStateException if this peer has already stopped, or is partitioned
	 * from the application
	 * @throws AssertionError if the application does not observe the leave
	 */
	public void leave() {
		assertRunning();
		if (isPartitioned()) {
			throw new IllegalStateException(this + " is partitioned, so the application cannot observe its leave. "
					+ "Call TestMesh.heal first, or use kill.");
		}
		stopGracefully();
		awaitStatus(MemberStatus.LEFT);
	}

	private void assertRunning() {
		if (!isRunning()) {
			throw new IllegalStateException(this + " is not running. Add it again with TestMesh."
					+ ((this instanceof TestInstance) ? "addInstance." : "addPeer."));
		}
	}

	private TestPeer awaitStatus(MemberStatus status) {
		this.cluster.await("the application sees " + uri() + " as " + status,
				() -> this.cluster.status(uri()) == status);
		return this;
	}

	VirtualHost host() {
		return this.host;
	}

	void setIsolated(boolean isolated) {
		this.isolated = isolated;
	}

	/** Also asks the network, because a test can heal that bean directly. */
	boolean isPartitioned() {
		return this.isolated && isRunning() && this.cluster.status(uri()) == MemberStatus.DEAD
				&& this.cluster.isCutOff(this.host);
	}

	void stopGracefully() {
		this.membership.close();
	}

	/** Stops this peer at the end of a test method. */
	void discard() {
		crash();
	}

	/** Stops this peer abruptly, without waiting for the application to notice. */
	void crash() {
		this.membership.crash();
	}

	/** Returns whether this peer is running and not paused. */
	boolean isActive() {
		return !this.frozen && isRunning();
	}

	boolean isRunning() {
		return NodeEngine.of(this.membership).state().running();
	}

	/** Returns whether this peer sees the given member as alive. */
	boolean seesAlive(MemberUri other) {
		return this.membership.member(other).filter((member) -> member.status() == MemberStatus.ALIVE).isPresent();
	}

	@Override
	public String toString() {
		return uri().toString();
	}

}

package io.membership.process;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

import io.membership.MemberUri;

/**
 * Runs each node of a cluster in its own process and records the statuses that the nodes
 * report.
 */
public final class MultiProcessCluster implements AutoCloseable {

	private static final Duration TIMEOUT = Duration.ofMinutes(2);

	private final BiConsumer<MemberUri, String> otherLines;

	private final StatusObservationLog observations = new StatusObservationLog();

	private final Map<MemberUri, ChildProcess> children = new LinkedHashMap<>();

	/**
	 * Creates an empty cluster.
	 * @param otherLines receives all output that is not a {@link StatusObservation}
	 */
	public MultiProcessCluster(BiConsumer<MemberUri, String> otherLines) {
		this.otherLines = otherLines;
	}

	/** Starts a node and waits until it reports itself alive. */
	public void start(MemberUri uri, JavaCommand command) throws IOException, InterruptedException, TimeoutException {
		this.observations.clearMemberList(uri);
		this.children.put(uri, command.start((line) -> read(uri, line)));
		this.observations.await(uri + " begins", TIMEOUT, () -> this.observations.hasConverged(List.of(uri)));
	}

	private void read(MemberUri node, String line) {
		StatusObservation observation = StatusObservation.parse(line);
		if (observation != null) {
			this.observations.add(observation);
		}
		else {
			this.otherLines.accept(node, line);
		}
	}

	/** Returns all nodes, in the order of their first start. */
	public List<MemberUri> members() {
		return List.copyOf(this.children.keySet());
	}

	/** Returns all nodes except the given one. */
	public Collection<MemberUri> othersThan(MemberUri member) {
		return this.children.keySet().stream().filter((other) -> !other.equals(member)).toList();
	}

	public StatusObservationLog observations() {
		return this.observations;
	}

	/** Kills the process of a node. */
	public void kill(MemberUri member) {
		child(member).close();
	}

	/** Writes a line to each node. */
	public void sendToAll(String line) throws IOException {
		for (ChildProcess child : this.children.values()) {
			child.send(line);
		}
	}

	/** Pauses a node's process until the result is closed. */
	public ChildProcess.Pause pause(MemberUri member) throws IOException {
		return child(member).pause();
	}

	/**
	 * Returns a node's process.
	 * @throws IllegalStateException if the process is not running
	 */
	public ChildProcess child(MemberUri member) {
		ChildProcess child = this.children.get(member);
		if (child == null || !child.isAlive()) {
			throw new IllegalStateException(member + " does not run");
		}
		return child;
	}

	/** Waits until all nodes report each other as alive. */
	public void awaitConvergence() throws InterruptedException, TimeoutException {
		try {
			this.observations.await("all see all alive", TIMEOUT, () -> this.observations.hasConverged(members()));
		}
		catch (TimeoutException ex) {
			TimeoutException withViews = new TimeoutException(ex.getMessage() + ", but " + this.observations);
			withViews.initCause(ex);
			throw withViews;
		}
	}

	@Override
	public void close() {
		this.children.values().forEach(ChildProcess::close);
	}

}

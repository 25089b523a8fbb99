package io.membership.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;
import io.membership.process.MultiProcessCluster;
import io.membership.process.StatusObservationLog;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Test fixture that runs each node in its own network namespace. Closing the fixture
 * stops all processes and deletes the namespaces.
 */
final class NamespaceCluster implements AutoCloseable {

	/** A generous timeout for all waits. */
	static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final NamespaceNetwork network = new NamespaceNetwork();

	private final NodeOutput output = new NodeOutput();

	private final MultiProcessCluster cluster = new MultiProcessCluster(this.output::add);

	private final List<ChildProcess> helpers = new ArrayList<>();

	NamespaceCluster() throws IOException {
	}

	NamespaceNetwork network() {
		return this.network;
	}

	MultiProcessCluster cluster() {
		return this.cluster;
	}

	NodeOutput output() {
		return this.output;
	}

	/** Returns the host with the given number, starting at 1. */
	NamespaceHost host(int number) throws IOException {
		return this.network.host(number);
	}

	/**
	 * Starts a node on each of the first {@code count} hosts and waits for convergence.
	 */
	void start(int count) throws IOException, InterruptedException, TimeoutException {
		for (int i = 1; i <= count; i++) {
			start(host(i));
		}
		this.cluster.awaitConvergence();
	}

	/** Starts a node that advertises its host's address. */
	MemberUri start(NamespaceHost host, String... settings) throws IOException, InterruptedException, TimeoutException {
		return start(host, uri(host), command(uri(host), settings));
	}

	/** Starts a node with a custom command. */
	MemberUri start(NamespaceHost host, MemberUri uri, JavaCommand command)
			throws IOException, InterruptedException, TimeoutException {
		this.cluster.start(uri, host.on(command));
		return uri;
	}

	/**
	 * Returns the command that starts a node. Its seed node is the cluster's first node,
	 * unless the settings name another one.
	 */
	JavaCommand command(MemberUri uri, String... settings) {
		String seed = this.cluster.members().stream().findFirst().map(MemberUri::toString).orElse("");
		return JavaCommand.of(FaultTestNodeProcess.class, "host=" + uri.host(), "port=" + uri.port(), "seeds=" + seed)
			.withArguments((Object[]) settings);
	}

	/** Starts a helper process and prints its output. */
	ChildProcess startHelper(NamespaceHost host, JavaCommand command) throws IOException {
		ChildProcess child = host.on(command).start((line) -> System.out.println(line));
		this.helpers.add(child);
		return child;
	}

	static MemberUri uri(NamespaceHost host) {
		return MemberUri.of(host.address(), 3301);
	}

	/**
	 * Sends a command and returns the response, which is the first line that starts with
	 * the command's name.
	 */
	String request(MemberUri node, String command) throws IOException, InterruptedException, TimeoutException {
		String word = command.split(" ", -1)[0];
		this.output.clear();
		this.cluster.child(node).send(command);
		return this.output.await(node, word, String::startsWith, TIMEOUT);
	}

	/** Waits until all other nodes report the given status for the subject. */
	void awaitStatus(MemberUri subject, MemberStatus status) throws InterruptedException, TimeoutException {
		awaitStatus(this.cluster.othersThan(subject), subject, status);
	}

	/** Waits until the observers report the given status for the subject. */
	void awaitStatus(Collection<MemberUri> observers, MemberUri subject, MemberStatus status)
			throws InterruptedException, TimeoutException {
		StatusObservationLog seen = this.cluster.observations();
		seen.await(subject + " is " + status + " to " + observers, TIMEOUT,
				() -> seen.allReport(observers, subject, status));
	}

	/** Polls until the condition is true. */
	void await(String description, BooleanSupplier condition) throws InterruptedException, TimeoutException {
		long deadline = System.nanoTime() + TIMEOUT.toNanos();
		while (!condition.getAsBoolean()) {
			if (System.nanoTime() - deadline > 0) {
				throw new TimeoutException("Not within " + TIMEOUT + ": " + description);
			}
			// Poll, because the nodes run in other processes
			TimeUnit.MILLISECONDS.sleep(20);
		}
	}

	/** Asserts that no node is declared dead during the given time. */
	void assertNoDeathsFor(Duration time) throws InterruptedException {
		StatusObservationLog seen = this.cluster.observations();
		int before = seen.deaths().size();
		assertThatExceptionOfType(TimeoutException.class).as("No node is declared dead").isThrownBy(() -> {
			seen.await("a death", time, () -> seen.deaths().size() > before);
			System.out.println("died: " + seen.deaths());
		});
	}

	@Override
	public void close() {
		this.helpers.forEach(ChildProcess::close);
		this.cluster.close();
		this.network.close();
	}

}

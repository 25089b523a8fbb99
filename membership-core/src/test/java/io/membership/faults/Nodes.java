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
import io.membership.process.Child;
import io.membership.process.JavaCommand;
import io.membership.process.Observations;
import io.membership.process.ProcessMesh;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Test fixture that runs each node in its own network namespace. Closing the fixture
 * stops all processes and deletes the namespaces.
 */
final class Nodes implements AutoCloseable {

	/** A generous timeout for all waits. */
	static final Duration PATIENCE = Duration.ofSeconds(60);

	private final NamespaceNetwork network = new NamespaceNetwork();

	private final Written written = new Written();

	private final ProcessMesh mesh = new ProcessMesh(this.written::add);

	private final List<Child> others = new ArrayList<>();

	Nodes() throws IOException {
	}

	NamespaceNetwork network() {
		return this.network;
	}

	ProcessMesh mesh() {
		return this.mesh;
	}

	Written written() {
		return this.written;
	}

	/** Returns the host with the given number, starting at 1. */
	Host host(int number) throws IOException {
		return this.network.host(number);
	}

	/**
	 * Starts a node on each of the first {@code count} hosts and waits for convergence.
	 */
	void start(int count) throws IOException, InterruptedException, TimeoutException {
		for (int i = 1; i <= count; i++) {
			start(host(i));
		}
		this.mesh.awaitHealth();
	}

	/** Starts a node that advertises its host's address. */
	MemberUri start(Host host, String... words) throws IOException, InterruptedException, TimeoutException {
		return start(host, uri(host), command(uri(host), words));
	}

	/** Starts a node with a custom command. */
	MemberUri start(Host host, MemberUri uri, JavaCommand command)
			throws IOException, InterruptedException, TimeoutException {
		this.mesh.start(uri, host.on(command));
		return uri;
	}

	/**
	 * Returns the command for a node whose seed is the first node, unless the settings
	 * override the seed.
	 */
	JavaCommand command(MemberUri uri, String... words) {
		String seed = this.mesh.members().stream().findFirst().map(MemberUri::toString).orElse("");
		return JavaCommand.of(MemberProcess.class, "host=" + uri.host(), "port=" + uri.port(), "seeds=" + seed)
			.and((Object[]) words);
	}

	/** Starts a helper process and prints its output. */
	Child startOther(Host host, JavaCommand command) throws IOException {
		Child child = host.on(command).start((line) -> System.out.println(line));
		this.others.add(child);
		return child;
	}

	static MemberUri uri(Host host) {
		return MemberUri.of(host.address(), 3301);
	}

	/**
	 * Sends a command and returns the response, which is the first line that starts with
	 * the command's name.
	 */
	String ask(MemberUri node, String command) throws IOException, InterruptedException, TimeoutException {
		String word = command.split(" ", -1)[0];
		this.written.clear();
		this.mesh.child(node).tell(command);
		return this.written.await(node, word, String::startsWith, PATIENCE);
	}

	/** Waits until all other nodes report the given status for the subject. */
	void awaitSeen(MemberUri subject, MemberStatus status) throws InterruptedException, TimeoutException {
		awaitSeen(this.mesh.othersThan(subject), subject, status);
	}

	/** Waits until the observers report the given status for the subject. */
	void awaitSeen(Collection<MemberUri> observers, MemberUri subject, MemberStatus status)
			throws InterruptedException, TimeoutException {
		Observations seen = this.mesh.observations();
		seen.await(subject + " is " + status + " to " + observers, PATIENCE,
				() -> seen.see(observers, subject, status));
	}

	/** Polls until the condition is true. */
	void await(String what, BooleanSupplier condition) throws InterruptedException, TimeoutException {
		long deadline = System.nanoTime() + PATIENCE.toNanos();
		while (!condition.getAsBoolean()) {
			if (System.nanoTime() - deadline > 0) {
				throw new TimeoutException("Not within " + PATIENCE + ": " + what);
			}
			TimeUnit.MILLISECONDS.sleep(20);
		}
	}

	/** Asserts that no node is declared dead during the given time. */
	void stayAlive(Duration time) throws InterruptedException {
		Observations seen = this.mesh.observations();
		int before = seen.deaths().size();
		assertThatExceptionOfType(TimeoutException.class).as("No node is declared dead").isThrownBy(() -> {
			seen.await("a death", time, () -> seen.deaths().size() > before);
			System.out.println("died: " + seen.deaths());
		});
	}

	@Override
	public void close() {
		this.others.forEach(Child::close);
		this.mesh.close();
		this.network.close();
	}

}

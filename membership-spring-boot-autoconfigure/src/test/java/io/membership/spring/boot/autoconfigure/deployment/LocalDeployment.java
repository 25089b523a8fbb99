package io.membership.spring.boot.autoconfigure.deployment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import io.membership.shop.Entry;
import org.jspecify.annotations.Nullable;

import static org.awaitility.Awaitility.await;

/**
 * A deployment of local processes, on free ports of the loopback interface.
 */
final class LocalDeployment implements ForkedDeployment {

	private final Ledger ledger = new Ledger();

	/** The caller and the running instances, oldest first. */
	private final Map<String, ObservedProcess> processes = new LinkedHashMap<>();

	private final String databasePassword = UUID.randomUUID().toString();

	private final Path logs;

	private Path instanceJar;

	private final Path callerJar;

	private String key = "";

	private int started;

	private @Nullable CallerClient caller;

	LocalDeployment(Path jar, Path logs) {
		this.callerJar = jar;
		this.instanceJar = jar;
		this.logs = logs;
	}

	/** Sets the jar with which further instances of {@code orders} start. */
	void useJar(Path jar) {
		this.instanceJar = jar;
	}

	@Override
	public Ledger ledger() {
		return this.ledger;
	}

	@Override
	public void startCaller(String key) throws IOException {
		storeKey(key);
		start(CALLER, this.callerJar, "--spring.application.name=caller", "--shop.database-port=0",
				"--spring.datasource.url=jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1");
		this.caller = new CallerClient(awaitReady(CALLER).subject());
	}

	@Override
	public CallerClient caller() {
		return Objects.requireNonNull(this.caller, "The caller has not started");
	}

	@Override
	public List<String> instances() {
		return this.processes.keySet().stream().filter((name) -> !name.equals(CALLER)).toList();
	}

	@Override
	public void scaleTo(int size) throws IOException {
		while (instances().size() < size) {
			this.started++;
			start("orders-" + this.started, this.instanceJar, "--spring.application.name=orders",
					"--membership.seeds=" + awaitReady(CALLER).detail(),
					"--spring.datasource.url=jdbc:h2:tcp://127.0.0.1:" + caller().databasePort() + "/mem:shop");
		}
		instances().forEach(this::awaitReady);
		while (instances().size() > size) {
			stop(instances().get(0));
		}
	}

	@Override
	public void rollOut() throws IOException {
		int size = instances().size();
		for (int i = 0; i < size; i++) {
			scaleTo(size + 1);
			scaleTo(size);
		}
	}

	@Override
	public void restart(String instance) throws IOException {
		int size = instances().size();
		stop(instance);
		scaleTo(size);
	}

	@Override
	public void kill(String instance) throws IOException {
		int size = instances().size();
		this.processes.remove(instance).kill();
		scaleTo(size);
	}

	@Override
	public void storeKey(String key) {
		this.key = key;
	}

	private void start(String name, Path jar, String... arguments) throws IOException {
		List<String> command = new ArrayList<>(List.of(
				Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx128m", "-XX:+UseSerialGC",
				"-XX:TieredStopAtLevel=1", "-Dh2.bindAddress=127.0.0.1", "-jar", jar.toString(),
				"--server.address=127.0.0.1", "--server.port=0", "--membership.address=127.0.0.1",
				"--membership.advertise.host=127.0.0.1", "--membership.port=0",
				"--membership.encryption.key=" + this.key, "--spring.datasource.password=" + this.databasePassword));
		command.addAll(List.of(arguments));
		this.processes.put(name, new ObservedProcess(command, this.logs.resolve(name + ".log"),
				(line) -> Entry.parse(line).ifPresent((entry) -> this.ledger.add(name, entry))));
	}

	private Entry awaitReady(String name) {
		await(name + " is ready").atMost(ObservedProcess.TIMEOUT)
			.failFast(name + " has exited; see " + this.logs, this.processes.get(name)::hasExited)
			.until(() -> this.ledger.readiness(name).isPresent());
		return this.ledger.readiness(name).orElseThrow();
	}

	private void stop(String instance) {
		this.processes.get(instance).stop();
		this.processes.remove(instance);
	}

	@Override
	public void close() {
		this.processes.values().forEach(ObservedProcess::kill);
	}

}

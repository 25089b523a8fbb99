package io.membership.spring.boot.autoconfigure.deployment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.membership.shop.Entry;
import org.jspecify.annotations.Nullable;

import static org.awaitility.Awaitility.await;

/**
 * A deployment of pods in a new namespace, which it deletes at the end. It needs no route
 * to the pods, because it uses only {@code kubectl}: the ledger comes from the pods'
 * logs, and commands go to the caller through a forwarded port.
 */
final class KubernetesDeployment implements ForkedDeployment {

	private static final String ORDERS = "deployment/orders";

	private static final Pattern RUNNING_POD = Pattern.compile("(\\S+) Running");

	private static final Pattern FORWARDING = Pattern.compile("Forwarding from (\\S+) .*");

	private final Ledger ledger = new Ledger();

	private final List<ObservedProcess> connections = new CopyOnWriteArrayList<>();

	private final Map<String, ObservedProcess> podLogs = new ConcurrentHashMap<>();

	private final Kubectl kubectl;

	private final String image;

	private int size;

	private volatile @Nullable CallerClient caller;

	KubernetesDeployment(String context, String image, Path logs) throws IOException {
		this.kubectl = new Kubectl(context, "membership-test-" + UUID.randomUUID().toString().substring(0, 8), logs);
		this.image = image;
		this.kubectl.run("create", "namespace", this.kubectl.namespace());
	}

	@Override
	public Ledger ledger() {
		return this.ledger;
	}

	@Override
	public void startCaller(String key) throws IOException {
		this.kubectl.run("label", "namespace", this.kubectl.namespace(),
				"pod-security.kubernetes.io/enforce=restricted");
		this.kubectl.run("create", "secret", "generic", "membership-key", "--from-literal=key=" + key);
		this.kubectl.run("create", "secret", "generic", "database", "--from-literal=password=" + UUID.randomUUID());
		this.connections.add(this.kubectl.start("pods", this::followLogIfRunning, "get", "pods", "--watch",
				"--output=jsonpath={.metadata.name} {.status.phase}{\"\\n\"}"));
		for (Path manifests : List.of(ShopManifests.CLUSTER, ShopManifests.writeCaller(this.kubectl.logs(), this.image),
				ShopManifests.writeOrders(this.kubectl.logs(), this.image))) {
			this.kubectl.run("apply", "--kustomize=" + manifests);
		}
		this.kubectl.run("rollout", "status", "deployment/caller");
		this.connections.add(this.kubectl.start("port-forward", this::connectIfForwarding, "port-forward",
				"--address=127.0.0.1", "deployment/caller", ":8080"));
		await("the forwarded port").atMost(ObservedProcess.TIMEOUT).until(() -> this.caller != null);
	}

	private void followLogIfRunning(String line) {
		Matcher running = RUNNING_POD.matcher(line);
		if (running.matches()) {
			this.podLogs.computeIfAbsent(running.group(1), this::followLog);
		}
	}

	private ObservedProcess followLog(String pod) {
		String name = pod.startsWith(CALLER) ? CALLER : pod;
		try {
			return this.kubectl.start(pod,
					(line) -> Entry.parse(line).ifPresent((entry) -> this.ledger.add(name, entry)), "logs", "--follow",
					pod);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private void connectIfForwarding(String line) {
		Matcher forwarding = FORWARDING.matcher(line);
		if (forwarding.matches()) {
			this.caller = new CallerClient(forwarding.group(1));
		}
	}

	@Override
	public CallerClient caller() {
		return Objects.requireNonNull(this.caller, "The caller has not started");
	}

	/** Includes terminating pods, of which there are none between two changes. */
	@Override
	public List<String> instances() throws IOException {
		return this.kubectl.run("get", "pods", "--selector=app=orders", "--output=name")
			.stream()
			.filter((line) -> line.startsWith("pod/"))
			.map((line) -> line.substring("pod/".length()))
			.toList();
	}

	@Override
	public void scaleTo(int size) throws IOException {
		this.size = size;
		change("scale", ORDERS, "--replicas=" + size);
	}

	@Override
	public void rollOut() throws IOException {
		change("rollout", "restart", ORDERS);
	}

	@Override
	public void restart(String instance) throws IOException {
		change("delete", "pod", instance);
	}

	@Override
	public void kill(String instance) throws IOException {
		change("delete", "pod", instance, "--force", "--grace-period=0");
	}

	private void change(String... command) throws IOException {
		this.kubectl.run(command);
		this.kubectl.run("rollout", "status", ORDERS);
		await(this.size + " ready pods").atMost(ObservedProcess.TIMEOUT)
			.pollInterval(Duration.ofSeconds(2))
			.until(this::instances, (pods) -> pods.size() == this.size
					&& pods.stream().allMatch((pod) -> this.ledger.readiness(pod).isPresent()));
	}

	@Override
	public void storeKey(String key) throws IOException {
		this.kubectl.run("patch", "secret", "membership-key", "--patch={\"stringData\": {\"key\": \"" + key + "\"}}");
	}

	@Override
	public void close() throws IOException {
		this.connections.forEach(ObservedProcess::kill);
		this.podLogs.values().forEach(ObservedProcess::kill);
		this.kubectl.run("delete", "namespace", this.kubectl.namespace());
	}

}

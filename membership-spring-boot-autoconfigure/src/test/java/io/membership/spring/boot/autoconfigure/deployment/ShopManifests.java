package io.membership.spring.boot.autoconfigure.deployment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes Kustomize overlays that deploy the test's application with the manifests of
 * {@code docs/kubernetes}.
 */
final class ShopManifests {

	static final Path CLUSTER = Path.of("../docs/kubernetes/cluster");

	private static final Path BASE = Path.of("../docs/kubernetes/base");

	/** The probes are more patient than in the base, because the pods may share a CPU. */
	private static final String OVERLAY = """
			apiVersion: kustomize.config.k8s.io/v1beta1
			kind: Kustomization
			resources: [ "{base}" ]
			labels:
			  - { pairs: { app: {name} }, includeSelectors: true }
			patches:
			  - target: { kind: Deployment }
			    patch: |
			      - { op: replace, path: /spec/replicas, value: {replicas} }
			      - { op: replace, path: {container}/image, value: "{image}" }
			      - { op: add, path: {container}/startupProbe/failureThreshold, value: 150 }
			      - { op: add, path: {container}/startupProbe/timeoutSeconds, value: 10 }
			      - { op: add, path: {container}/livenessProbe/timeoutSeconds, value: 10 }
			      - { op: add, path: {container}/readinessProbe/timeoutSeconds, value: 10 }
			      - op: add
			        path: {container}/env/-
			        value:
			          name: SPRING_DATASOURCE_PASSWORD
			          valueFrom: { secretKeyRef: { name: database, key: password } }
			{patches}
			  - target: { name: app }
			    patch: |
			      - { op: replace, path: /metadata/name, value: {name} }
			""";

	private static final String ORDERS = """
			      - op: add
			        path: {container}/args
			        value: [ "--spring.datasource.url=jdbc:h2:tcp://caller:9092/mem:shop" ]
			""";

	/** Only members can reach the caller's database and unprotected endpoints. */
	private static final String CALLER = """
			      - op: add
			        path: {container}/args
			        value:
			          - --spring.datasource.url=jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1
			          - --shop.database-port=9092
			          - --membership.readiness.minimum-members=1
			          - --management.endpoints.web.exposure.include=health,membershipkeys,busenv,busrefresh
			  - target: { kind: Service }
			    patch: |
			      - { op: add, path: /spec/ports/-, value: { name: database, port: 9092 } }
			  - target: { kind: NetworkPolicy }
			    patch: |
			      - op: replace
			        path: /spec/ingress/0
			        value:
			          from: [ { podSelector: { matchLabels: { membership-cluster: member } } } ]
			          ports: [ { port: 8080 }, { port: 9092 } ]
			""";

	private ShopManifests() {
	}

	/** Writes the overlay of the caller, and returns its directory. */
	static Path writeCaller(Path parent, String image) throws IOException {
		return write(parent, "caller", 1, image, CALLER);
	}

	/** Writes the overlay of {@code orders} without pods, and returns its directory. */
	static Path writeOrders(Path parent, String image) throws IOException {
		return write(parent, "orders", 0, image, ORDERS);
	}

	private static Path write(Path parent, String name, int replicas, String image, String patches) throws IOException {
		Path directory = Files.createDirectories(parent.resolve(name)).toRealPath();
		Files.writeString(directory.resolve("kustomization.yaml"),
				OVERLAY.replace("{patches}\n", patches)
					.replace("{container}", "/spec/template/spec/containers/0")
					.replace("{base}", directory.relativize(BASE.toRealPath()).toString())
					.replace("{name}", name)
					.replace("{replicas}", String.valueOf(replicas))
					.replace("{image}", image));
		return directory;
	}

}

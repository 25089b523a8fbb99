package io.membership.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipOptions;
import io.membership.testsupport.LoopbackPlatform;
import org.awaitility.Awaitility;

/**
 * Starts real nodes on free loopback ports as peers for a context under test, and
 * provides matching properties for that context.
 */
public final class LoopbackCluster implements AutoCloseable {

	/**
	 * An encryption key given as raw bytes. Deriving a key from a passphrase would take
	 * one or two seconds.
	 */
	public static final String KEY = "base64:dGhlIGtleSBvZiBhIG1lc2ggaW4gb3VyIHRlc3RzISE=";

	/**
	 * The cluster name of this JVM. A node keeps probing the port of a stopped peer, and
	 * must not merge with a node of a parallel JVM that has taken the port.
	 */
	public static final String NAME = "loopback-" + ProcessHandle.current().pid();

	private static final MembershipOptions OPTIONS = MembershipOptions.builder()
		.protocolPeriod(Duration.ofMillis(500))
		.ackTimeout(Duration.ofMillis(400))
		.suspectTimeout(Duration.ofSeconds(1))
		.antiEntropyPeriod(Duration.ofSeconds(1))
		.build();

	private final List<Membership> nodes = new ArrayList<>();

	/**
	 * Returns the properties for a node on loopback. The periods are short, but long
	 * enough to avoid false suspicions on a busy machine. A shutdown does not wait for
	 * calls.
	 * @param more additional properties
	 * @return all properties
	 */
	public static String[] properties(String... more) {
		List<String> properties = new ArrayList<>(List.of("membership.address=127.0.0.1", "membership.port=0",
				"membership.cluster-name=" + NAME, "membership.protocol-period=500ms", "membership.ack-timeout=400ms",
				"membership.suspect-timeout=1s", "membership.anti-entropy-period=1s",
				"membership.discovery.drain-delay=0"));
		properties.addAll(List.of(more));
		return properties.toArray(String[]::new);
	}

	/**
	 * Returns a builder for a node of this cluster. The node runs on the
	 * {@link LoopbackPlatform}, so it can restart on its port.
	 * @return a builder with a free port and short periods
	 */
	public static MembershipBuilder builder() {
		return Membership.builder()
			.platform(LoopbackPlatform.INSTANCE)
			.clusterName(NAME)
			.bindAddress("127.0.0.1")
			.advertisedHost("127.0.0.1")
			.port(0)
			.options(OPTIONS);
	}

	/**
	 * Returns a builder for a node that suspects no member, however busy the machine is.
	 * @return a builder with a free port and short periods
	 */
	public static MembershipBuilder builderWithoutSuspicion() {
		return builder().options(OPTIONS.toBuilder().suspicionEnabled(false).build());
	}

	/**
	 * Starts a node with the default settings. It is closed with this cluster.
	 * @return the node
	 */
	public Membership start() {
		return start(builder());
	}

	/**
	 * Starts a node that is closed with this cluster.
	 * @param builder the builder for the node
	 * @return the node
	 */
	public Membership start(MembershipBuilder builder) {
		Membership node = builder.start();
		this.nodes.add(node);
		return node;
	}

	/**
	 * Waits until a node reports the given status for a member.
	 * @param observer the node to query
	 * @param uri the member's URI
	 * @param status the expected status
	 */
	public static void awaitStatus(Membership observer, MemberUri uri, MemberStatus status) {
		Awaitility.await()
			.pollInterval(Duration.ofMillis(10))
			.until(() -> observer.member(uri).filter((member) -> member.status() == status).isPresent());
	}

	@Override
	public void close() {
		this.nodes.forEach(Membership::close);
	}

}

package io.membership.reference;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.membership.MemberStatus;
import io.membership.net.LocalNetworkInterfaces;
import io.membership.testsupport.Programs;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static io.membership.reference.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Port of Tarantool's {@code test/integration/broadcast_test.lua}.
 * <p>
 * Tarantool's test broadcasts on the host's network, and falls back to loopback. The
 * tests here must not contact other machines. One test therefore broadcasts in a private
 * network namespace, and the other test broadcasts on loopback.
 */
class BroadcastTests {

	private static final String ADDRESS = "10.20.30.1";

	private static final String BROADCAST_ADDRESS = "10.20.30.255";

	/**
	 * Broadcasts from a socket that is bound to loopback. The broadcast cannot reach
	 * other machines, because the operating system does not let such a socket send to
	 * another network.
	 */
	@Test
	@EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux is known to keep this broadcast on the host")
	void testJoinOnLoopback() {
		join("localhost", "127.0.0.1");
	}

	/**
	 * Runs the original case in an isolated network namespace, where only the broadcast
	 * can reach the other node.
	 */
	@Test
	@Tag("slow")
	@EnabledOnOs(value = OS.LINUX, disabledReason = "Needs a network namespace")
	void testJoin() throws InterruptedException {
		Programs.require("ip");
		String makeNetwork = "ip link set lo up && ip addr del 127.0.0.1/8 dev lo"
				+ " && { ip link add net0 type dummy || { ip link add net0 type veth peer name net1"
				+ " && ip link set net1 up; }; } && ip addr add " + ADDRESS + "/24 brd " + BROADCAST_ADDRESS
				+ " dev net0 && ip link set net0 up";
		assumeTrue(runInNamespace(makeNetwork).exitCode() == 0, "this host cannot make a network namespace");

		String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
		Outcome outcome = runInNamespace(makeNetwork + " && exec '" + java + "' -cp '"
				+ System.getProperty("java.class.path") + "' " + BroadcastTests.class.getName());

		assertThat(outcome.exitCode()).as(outcome.output()).isZero();
	}

	/** Runs a shell script in a temporary network namespace. */
	private static Outcome runInNamespace(String script) throws InterruptedException {
		Process process;
		try {
			process = new ProcessBuilder("unshare", "--user", "--map-root-user", "--net", "sh", "-c", script)
				.redirectErrorStream(true)
				.start();
		}
		catch (IOException ex) {
			return new Outcome(-1, ex.getMessage());
		}
		try (InputStream output = process.getInputStream()) {
			String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
			return new Outcome(process.waitFor(), text);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		finally {
			process.destroy();
		}
	}

	private record Outcome(int exitCode, String output) {
	}

	/** Runs in the process of {@link #testJoin()}. */
	public static void main(String[] arguments) {
		// The interface may take a moment to come up
		eventually(() -> assertThat(LocalNetworkInterfaces.broadcastAddresses()).extracting(InetAddress::getHostAddress)
			.containsExactly(BROADCAST_ADDRESS));
		join(ADDRESS, null);
	}

	private static void join(String host, @Nullable String bindAddress) {
		try (TarantoolStyleNodesExtension servers = new TarantoolStyleNodesExtension(host, bindAddress, 2)) {
			servers.start();

			int networks = servers.node(2).membership().broadcast(servers.node(1).port());

			assertThat(networks).isPositive();
			servers.node(2).awaitStatus(servers.node(1), MemberStatus.ALIVE);
			servers.node(1).awaitStatus(servers.node(2), MemberStatus.ALIVE);
			servers.node(1).assertReaches(servers.node(2));
			servers.node(2).assertReaches(servers.node(1));
		}
	}

}

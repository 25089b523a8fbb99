package io.membership.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Connects network namespaces through a virtual switch, isolated from the real network
 * and from other instances. The namespaces are deleted on close or at JVM shutdown.
 */
public final class NamespaceNetwork implements AutoCloseable {

	/** The address prefix of the {@link #addStrangers() non-member host}. */
	private static final String STRANGERS = "10.78.";

	private final String name = "membership-" + UUID.randomUUID().toString().substring(0, 8);

	private final String hub = this.name + "-switch";

	private final List<String> namespaces = new ArrayList<>();

	private final List<Host> hosts = new ArrayList<>();

	private final Thread cleaner = new Thread(this::remove);

	public NamespaceNetwork() throws IOException {
		Runtime.getRuntime().addShutdownHook(this.cleaner);
		try {
			addNamespace(this.hub);
			Command.run("ip", "-n", this.hub, "link", "add", "br0", "type", "bridge");
			Command.run("ip", "-n", this.hub, "link", "set", "br0", "up");
		}
		catch (IOException ex) {
			close();
			throw ex;
		}
	}

	private void addNamespace(String namespace) throws IOException {
		this.namespaces.add(namespace);
		Command.run("ip", "netns", "add", namespace);
	}

	/**
	 * Returns a host, creating it on first use. Its interface is {@code eth0}, and its
	 * switch port is {@code h1}, {@code h2} and so on.
	 * @param number the host number, starting at 1
	 */
	public Host host(int number) throws IOException {
		while (this.hosts.size() < number) {
			addHost();
		}
		return this.hosts.get(number - 1);
	}

	/**
	 * Adds a host that owns all {@link #stranger(int) non-member addresses}, and routes
	 * those addresses to it from the existing hosts.
	 */
	public Host addStrangers() throws IOException {
		List<Host> others = List.copyOf(this.hosts);
		Host host = addHost();
		String all = stranger(0) + "/16";
		host.ip("route", "add", "local", all, "dev", "lo");
		for (Host other : others) {
			other.ip("route", "add", all, "via", host.address());
		}
		return host;
	}

	/** Returns one of 65,536 addresses that no node uses. */
	public static String stranger(int number) {
		return STRANGERS + (number >> 8) + "." + (number & 0xff);
	}

	public static boolean isStranger(String address) {
		return address.startsWith(STRANGERS);
	}

	private Host addHost() throws IOException {
		String label = "h" + (this.hosts.size() + 1);
		String namespace = this.name + "-" + label;
		addNamespace(namespace);
		Host host = new Host(namespace, "10.77.0." + (this.hosts.size() + 1));
		this.hosts.add(host);
		host.ip("link", "set", "lo", "up");
		plug(host, "eth0", label);
		host.ip("addr", "add", host.address() + "/24", "dev", "eth0");
		return host;
	}

	/**
	 * Connects another interface of a host to the switch.
	 * @param host the host
	 * @param device the interface name
	 * @param port the name of the switch port
	 */
	void plug(Host host, String device, String port) throws IOException {
		Command.run("ip", "-n", this.hub, "link", "add", port, "type", "veth", "peer", "name", device, "netns",
				host.namespace());
		setPort(port, "master", "br0", "up");
		host.ip("link", "set", device, "up");
	}

	/** Configures a switch port with {@code ip link set}. */
	void setPort(String port, String... settings) throws IOException {
		List<String> command = new ArrayList<>(List.of("ip", "-n", this.hub, "link", "set", port));
		command.addAll(List.of(settings));
		Command.run(command);
	}

	@Override
	public void close() {
		remove();
		try {
			Runtime.getRuntime().removeShutdownHook(this.cleaner);
		}
		catch (IllegalStateException ex) {
			// The JVM is already shutting down
		}
	}

	/** Deletes the namespaces, which also deletes their interfaces. */
	private synchronized void remove() {
		for (String namespace : this.namespaces) {
			try {
				Command.run("ip", "netns", "del", namespace);
			}
			catch (IOException ex) {
				// The namespace was never created
			}
		}
		this.namespaces.clear();
		try {
			for (Host host : this.hosts) {
				host.removeFiles();
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		this.hosts.clear();
	}

}

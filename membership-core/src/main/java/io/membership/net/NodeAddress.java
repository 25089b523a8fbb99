package io.membership.net;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

import io.membership.MemberUri;
import io.membership.MembershipException;
import io.membership.NoAdvertisableAddressException;
import io.membership.SocketBindException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a node listens and by which URI others reach it; the two differ on hosts with
 * several addresses and behind port mappings. A port that was free once is kept for the
 * next run. Not thread-safe: it is used by the thread of the protocol as long as there is
 * one.
 */
public final class NodeAddress {

	private static final Logger logger = LoggerFactory.getLogger(NodeAddress.class);

	private static final int PORTS_TO_TRY = 100;

	private final Platform platform;

	private final @Nullable String bindHost;

	private final boolean portAutoIncrement;

	private final boolean anyPort;

	private boolean needsTcp;

	private int port;

	/** The port that the user asked for, 0 for any free one. */
	private int requestedPort;

	private @Nullable String advertisedHost;

	private @Nullable HostChoice advertisedChoice;

	private int advertisedPort;

	/** The addresses of the machine when somebody last looked. */
	private Survey survey = Survey.NONE;

	/** The address that the socket is bound to, {@code null} for all. */
	private @Nullable InetAddress listening;

	/** See {@link #ipv4Behind}. */
	private int ipv4;

	/** Which interface has the advertised address, {@code null} if that was given. */
	private @Nullable String networkInterface;

	/**
	 * Creates an address.
	 * @param platform the machine
	 * @param bindHost the local address to listen on, or {@code null} for all
	 * @param port the port to listen on, 0 for any free one
	 * @param portAutoIncrement whether the next free port will do
	 * @param advertisedHost the host of the URI, or {@code null} for this host's own
	 * address
	 * @param advertisedPort the port of the URI, or 0 for the port it listens on
	 * @throws IllegalArgumentException if the advertised host is malformed
	 */
	public NodeAddress(Platform platform, @Nullable String bindHost, int port, boolean portAutoIncrement,
			@Nullable String advertisedHost, int advertisedPort) {
		this.platform = platform;
		this.bindHost = bindHost;
		this.port = port;
		this.requestedPort = port;
		this.anyPort = port == 0;
		this.portAutoIncrement = portAutoIncrement;
		this.advertisedHost = (advertisedHost != null) ? MemberUri.of(advertisedHost, 0).host() : null;
		this.advertisedPort = advertisedPort;
	}

	/**
	 * Sets which of the machine's addresses is the host of the URI, if none was given.
	 * @param choice the choice, or {@code null} for the bound address or else any
	 * @return this address
	 */
	public NodeAddress advertise(@Nullable HostChoice choice) {
		this.advertisedChoice = choice;
		return this;
	}

	/**
	 * Sets whether a port counts as free only if it is so for TCP, too.
	 * @param needed whether the node cannot do without TCP
	 * @return this address
	 */
	public NodeAddress needTcp(boolean needed) {
		this.needsTcp = needed;
		return this;
	}

	/**
	 * Returns the URI as far as it is known without a socket.
	 * @return the URI, with port 0 if any free port will do
	 */
	public MemberUri expectedUri() {
		if (this.advertisedHost != null) {
			return uri(this.advertisedHost);
		}
		if (this.advertisedChoice != null) {
			return uri(this.advertisedChoice.find(this.platform.ownAddresses()).orElseGet(NodeAddress::loopback));
		}
		InetAddress literal = (this.bindHost != null && HostLiteral.is(this.bindHost)) ? bindAddress() : null;
		if (literal != null && !literal.isAnyLocalAddress()) {
			return uri(literal.getHostAddress());
		}
		return uri(this.platform.ownHost().orElseGet(NodeAddress::loopback));
	}

	private static String loopback() {
		return InetAddress.getLoopbackAddress().getHostAddress();
	}

	/**
	 * Binds a socket and settles the port.
	 * @return the socket
	 * @throws SocketBindException if the port is in use
	 * @throws MembershipException if the local address does not resolve, or a needed TCP
	 * port is in use
	 */
	public DatagramPort bind() {
		DatagramPort socket;
		try {
			socket = bind(this.port, this.portAutoIncrement ? PORTS_TO_TRY : 1);
		}
		catch (MembershipException ex) {
			if (!this.anyPort || this.port == 0) {
				throw ex;
			}
			socket = bind(0, 1);
		}
		this.port = socket.localAddress().getPort();
		return socket;
	}

	/**
	 * Returns whether the node took a later port because the requested one was in use.
	 * @return whether auto-increment chose the port
	 */
	public boolean isAutoIncremented() {
		return this.portAutoIncrement && this.requestedPort != 0 && this.port != this.requestedPort;
	}

	private DatagramPort bind(int firstPort, int attempts) {
		DatagramPort socket = bindUdp(firstPort, attempts);
		try {
			if (this.needsTcp) {
				socket.checkTcpPort();
			}
			return socket;
		}
		catch (IOException ex) {
			int taken = socket.localAddress().getPort();
			socket.close();
			int left = Math.min(firstPort + attempts - 1, UdpSocket.LAST_PORT) - taken;
			if (left > 0) {
				return bind(taken + 1, left);
			}
			throw new MembershipException("membership.transport is tcp, but TCP port " + taken + " cannot be bound ("
					+ ex.getMessage() + "): free it, or choose another membership.port", ex);
		}
	}

	private DatagramPort bindUdp(int firstPort, int attempts) {
		InetAddress local = bindAddress();
		this.listening = (local != null && !local.isAnyLocalAddress()) ? local : null;
		try {
			return this.platform.bind(local, firstPort, attempts);
		}
		catch (IOException ex) {
			boolean addressUnusable = local != null && !canBindTo(local) && canBindTo(null);
			throw new SocketBindException(firstPort, addressUnusable, ex);
		}
	}

	/** The operating system says what is wrong in its user's language, so this tries. */
	private boolean canBindTo(@Nullable InetAddress local) {
		try {
			this.platform.bind(local, 0, 1).close();
			return true;
		}
		catch (IOException ex) {
			return false;
		}
	}

	private @Nullable InetAddress bindAddress() {
		try {
			return (this.bindHost != null) ? this.platform.names().allByName(this.bindHost)[0] : null;
		}
		catch (UnknownHostException ex) {
			throw new MembershipException("The address to bind, '" + this.bindHost + "', does not resolve", ex);
		}
	}

	/**
	 * Returns the URI that belongs to the bound socket.
	 * @return the URI by which others reach this node
	 * @throws NoAdvertisableAddressException if no host was given and there is only
	 * loopback, or nothing of what was chosen
	 */
	public MemberUri boundUri() {
		String given = givenHost();
		MemberUri bound = uri((given != null) ? given : findHost());
		take(Survey.of(this.platform, bound.host()));
		this.networkInterface = (given == null) ? interfaceOf(bound) : null;
		return bound;
	}

	/**
	 * Returns the URI after a {@linkplain #moveTo move}, without blocking.
	 * @param found a survey for the new host
	 * @return the URI by which others reach this node
	 */
	public MemberUri movedUri(Survey found) {
		take(found);
		this.networkInterface = null;
		return expectedUri();
	}

	/**
	 * Returns what the machine had when somebody last looked.
	 * @return the survey
	 */
	public Survey survey() {
		return this.survey;
	}

	private void take(Survey found) {
		this.survey = found;
		List<LocalAddress> outward = found.addresses()
			.stream()
			.filter((local) -> isUsable(local.address()) && !LocalNetworks.isInward(local))
			.toList();
		boolean isIpv6 = found.named()
			.stream()
			.anyMatch((named) -> named instanceof Inet6Address && found.own().contains(named)
					&& !named.isLinkLocalAddress() && !named.isLoopbackAddress());
		this.ipv4 = found.named()
			.stream()
			.filter((named) -> found.own().contains(named) && isUsable(named))
			.findFirst()
			.or(() -> (outward.size() == 1 && !isIpv6) ? Optional.of(outward.get(0).address()) : Optional.empty())
			.map((address) -> ByteBuffer.wrap(address.getAddress()).getInt())
			.orElse(0);
	}

	private boolean isUsable(InetAddress address) {
		return address instanceof Inet4Address && !address.isLinkLocalAddress() && this.platform.isRoutable(address)
				&& (this.listening == null || this.listening.equals(address));
	}

	private @Nullable String givenHost() {
		if (this.advertisedHost != null || this.advertisedChoice != null) {
			return this.advertisedHost;
		}
		InetAddress address = bindAddress();
		return (address != null && !address.isAnyLocalAddress()) ? address.getHostAddress() : null;
	}

	private String findHost() {
		return (this.advertisedChoice != null) ? this.advertisedChoice.get(this.platform)
				: this.platform.ownHost().orElseThrow(this::missing);
	}

	private @Nullable String interfaceOf(MemberUri uri) {
		InetAddress advertised = HostLiteral.address(uri.host());
		return this.survey.addresses()
			.stream()
			.filter((local) -> local.address().equals(advertised))
			.map(LocalAddress::networkInterface)
			.findFirst()
			.orElse(null);
	}

	/**
	 * Returns the URI by which others reach this node by now. It is another one if the
	 * interface has another address in place of the advertised one, which was not given
	 * but found. An address that is only missing may come back, and other interfaces may
	 * lead to containers.
	 * @param advertised the URI that was right when somebody last looked
	 * @param found what the machine has now
	 * @return the same or another one
	 */
	public MemberUri currentUri(MemberUri advertised, Survey found) {
		take(found);
		if (this.networkInterface == null || interfaceOf(advertised) != null) {
			return advertised;
		}
		HostChoice choice = (this.advertisedChoice != null) ? this.advertisedChoice
				: HostChoice.ofInterface(this.networkInterface);
		MemberUri current = choice.insteadOf(this.networkInterface, advertised.host())
			.find(found.addresses())
			.map(this::uri)
			.orElse(advertised);
		if (!current.equals(advertised)) {
			this.networkInterface = interfaceOf(current);
			logger.warn("This host has no address {} any more, so this node is {} from now on", advertised.host(),
					current);
		}
		return current;
	}

	/**
	 * Returns where a name of this node leads, or will lead when name servers know. That
	 * is the machine's address to which it does lead, or else the only one to which it
	 * can.
	 * @param advertised the URI by which others reach this node
	 * @return an IPv4 address as a number without a sign, 0 if the URI has no name, the
	 * port is mapped, or it is not clear which address others use
	 */
	public int ipv4Behind(MemberUri advertised) {
		// This name is loopback everywhere (RFC 6761 §6.3), so no other address helps
		boolean isLocalhost = advertised.host().equalsIgnoreCase("localhost") && isNamedRightly();
		return (isLocalhost || HostLiteral.is(advertised.host()) || advertised.port() != this.port) ? 0 : this.ipv4;
	}

	/**
	 * Tells whether this node reached itself by its name when somebody last looked.
	 * @return whether the name led to the socket
	 */
	public boolean isNamedRightly() {
		return this.survey.named().stream().anyMatch(this::listensAt);
	}

	/**
	 * Tells whether the socket gets what is sent to its port at an address.
	 * @param address an IPv4 address as a number without a sign
	 * @return whether it does
	 */
	public boolean listensAt(int address) {
		return listensAt(AddressBook.address(address));
	}

	private boolean listensAt(InetAddress address) {
		if (this.listening != null) {
			return this.listening.equals(address);
		}
		return this.survey.own().contains(address)
				|| (address.isLoopbackAddress() && !this.platform.isRoutable(address));
	}

	/**
	 * Tells whether an address was one of this machine when somebody last looked.
	 * @param address the address
	 * @return whether it was, or is loopback
	 */
	public boolean isOwn(InetAddress address) {
		return address.isLoopbackAddress() || this.survey.own().contains(address);
	}

	private NoAdvertisableAddressException missing() {
		return HostChoice.missing(this.platform, "that others could use",
				": set the advertised host, or bind to loopback");
	}

	private MemberUri uri(String host) {
		return MemberUri.of(host, (this.advertisedPort != 0) ? this.advertisedPort : this.port);
	}

	/**
	 * Changes the host of the URI, and the port to listen on and to advertise.
	 * @param uri the new host and port, where port 0 keeps the one in use; so does the
	 * one that is advertised, which may be mapped to another
	 * @param bound the socket in use, or {@code null} if there is none
	 * @return the socket to use from now on, which is a new one if the port changes
	 * @throws SocketBindException if the port is in use; nothing is changed then
	 */
	public @Nullable DatagramPort moveTo(MemberUri uri, @Nullable DatagramPort bound) {
		DatagramPort socket = bound;
		if (uri.port() != 0 && uri.port() != this.advertisedPort) {
			if (uri.port() != this.port) {
				socket = (bound != null) ? bind(uri.port(), 1) : null;
				this.port = uri.port();
				this.requestedPort = uri.port();
			}
			this.advertisedPort = 0;
		}
		this.advertisedHost = uri.host();
		return socket;
	}

}

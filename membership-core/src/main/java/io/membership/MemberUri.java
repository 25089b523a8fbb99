package io.membership;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The address and identity of a member, in the form {@code host:port}. The host is a DNS
 * name, an IPv4 address, or an IPv6 address in brackets.
 * <p>
 * The string identifies the member on the wire, so each value has exactly one spelling.
 * The port has no leading zeros, and host names are compared case-sensitively without
 * being resolved, as in Tarantool.
 * <p>
 * Immutable and thread-safe.
 */
public final class MemberUri implements Seed, Comparable<MemberUri> {

	/** The maximum host length, which is the limit for DNS names (RFC 1035 §2.3.4). */
	static final int MAX_HOST_LENGTH = 253;

	private static final Pattern BRACKETED = Pattern
		.compile("\\[[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*(?:%[A-Za-z0-9._-]+)?\\]");

	/** The maximum number of digits in a port. */
	private static final int MAX_PORT_DIGITS = 5;

	/** The maximum length of a URI in characters. */
	public static final int MAX_LENGTH = MAX_HOST_LENGTH + 1 + MAX_PORT_DIGITS;

	private static final int MALFORMED = -1;

	/**
	 * 2^32 divided by the golden ratio, which spreads adjacent addresses (Knuth's
	 * multiplicative hashing).
	 */
	private static final int GOLDEN_RATIO_32 = 0x9E3779B9;

	private static final long GOLDEN_RATIO_64 = 0x9E3779B97F4A7C15L;

	/** The highest valid port number. */
	public static final int MAX_PORT = 65535;

	/**
	 * The URI string, or {@code null} if the host is an IPv4 address, which is stored as
	 * an {@code int} to save memory.
	 */
	private final @Nullable String text;

	private final int ipv4;

	private final char port;

	/** The length of the URI string, which the encoder needs twice for each member. */
	private final short length;

	private MemberUri(@Nullable String text, int ipv4, int port) {
		this.text = text;
		this.ipv4 = ipv4;
		this.port = (char) port;
		this.length = (short) ((text != null) ? text.length()
				: Ipv4Format.length(ipv4) + 1 + DecimalDigitWriter.count(port));
	}

	/**
	 * Creates a URI from a host and a port.
	 * @param host a DNS name, an IPv4 address, or an IPv6 address with or without
	 * brackets
	 * @param port 0 to 65535, where 0 means that the port is not known yet
	 * @return the URI
	 * @throws IllegalArgumentException if the host is malformed or the port is out of
	 * range
	 */
	public static MemberUri of(String host, int port) {
		Objects.requireNonNull(host, "host");
		String wireHost = (host.indexOf(':') >= 0 && !host.startsWith("[")) ? "[" + host + "]" : host;
		if (!isHost(wireHost)) {
			throw new IllegalArgumentException("'" + host + "' is neither a host name nor an IP address");
		}
		byte[] ascii = wireHost.getBytes(StandardCharsets.ISO_8859_1);
		long address = Ipv4Format.parse(ascii, 0, ascii.length);
		return (address != Ipv4Format.NONE) ? new MemberUri(null, (int) address, checkPort(port))
				: new MemberUri(wireHost + ':' + checkPort(port), 0, port);
	}

	/**
	 * Creates a URI from the IP address and port of a socket address.
	 * @param address the socket address
	 * @return the URI
	 * @throws IllegalArgumentException if the address is unresolved
	 */
	public static MemberUri of(InetSocketAddress address) {
		if (address.isUnresolved()) {
			throw new IllegalArgumentException("The address " + address
					+ " is unresolved (it has no IP address), so it cannot be converted to a member URI");
		}
		return (address.getAddress() instanceof Inet4Address ipv4)
				// The hash code of an Inet4Address is its four bytes in big-endian order
				? new MemberUri(null, ipv4.hashCode(), address.getPort())
				: of(address.getAddress().getHostAddress(), address.getPort());
	}

	/** Returns the port after checking that it is between 0 and 65535. */
	static int checkPort(int port) {
		if (port < 0 || port > MAX_PORT) {
			throw new IllegalArgumentException("Port " + port + " is not in the range 0 to " + MAX_PORT);
		}
		return port;
	}

	/**
	 * Parses {@code host:port}.
	 * @param text the text to parse, for example {@code localhost:3301} or {@code
	 * [::1]:3301}
	 * @return the URI
	 * @throws IllegalArgumentException if the text is malformed
	 */
	public static MemberUri parse(String text) {
		MemberUri uri = tryParse(text);
		if (uri == null) {
			throw new IllegalArgumentException(
					"'" + text + "' is not a member URI: expected host:port with a port from 1 to 65535,"
							+ " IPv6 addresses in brackets");
		}
		return uri;
	}

	/**
	 * Parses {@code host:port} without throwing an exception for malformed text.
	 * @param text the text to parse
	 * @return the URI, or {@code null} if the text is malformed
	 */
	public static @Nullable MemberUri tryParse(String text) {
		byte[] ascii = text.getBytes(StandardCharsets.ISO_8859_1);
		return tryParse(ascii, 0, ascii.length);
	}

	/**
	 * Parses {@code host:port} from a range of a byte array.
	 * @param ascii the array
	 * @param begin the start index, inclusive
	 * @param end the end index, exclusive
	 * @return the URI, or {@code null} if the bytes are malformed
	 */
	public static @Nullable MemberUri tryParse(byte[] ascii, int begin, int end) {
		int colon = colon(ascii, begin, end);
		int port = port(ascii, colon + 1, end);
		if (colon < begin || port == MALFORMED) {
			return null;
		}
		long address = Ipv4Format.parse(ascii, begin, colon);
		if (address != Ipv4Format.NONE) {
			return new MemberUri(null, (int) address, port);
		}
		String text = new String(ascii, begin, end - begin, StandardCharsets.ISO_8859_1);
		return isHost(text.substring(0, colon - begin)) ? new MemberUri(text, 0, port) : null;
	}

	/** Returns the index of the last colon, or {@code begin - 1} if there is none. */
	private static int colon(byte[] ascii, int begin, int end) {
		int colon = end - 1;
		while (colon >= begin && ascii[colon] != ':') {
			colon--;
		}
		return colon;
	}

	/**
	 * Parses a port without leading zeros. This method reads the bytes directly instead
	 * of creating a string, because it runs for every gossip entry.
	 */
	private static int port(byte[] ascii, int begin, int end) {
		int digits = end - begin;
		if (digits < 1 || digits > MAX_PORT_DIGITS || ascii[begin] == '0') {
			return MALFORMED;
		}
		int port = 0;
		for (int i = begin; i < end; i++) {
			if (!isDigit((char) ascii[i])) {
				return MALFORMED;
			}
			port = 10 * port + ascii[i] - '0';
		}
		return (port <= MAX_PORT) ? port : MALFORMED;
	}

	private static boolean isHost(String host) {
		return host.length() <= MAX_HOST_LENGTH
				&& (host.startsWith("[") ? BRACKETED.matcher(host).matches() : isName(host));
	}

	/**
	 * Returns whether the host is a valid DNS name or IPv4 address. It must not start
	 * with a dot or a hyphen, or end with a hyphen.
	 */
	private static boolean isName(String host) {
		for (int i = 0; i < host.length(); i++) {
			char c = host.charAt(i);
			boolean inside = (c == '.' && i > 0) || (c == '-' && i > 0 && i < host.length() - 1);
			if (!inside && !isWordCharacter(c)) {
				return false;
			}
		}
		return !host.isEmpty();
	}

	private static boolean isWordCharacter(char c) {
		return isDigit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
	}

	private static boolean isDigit(char c) {
		return c >= '0' && c <= '9';
	}

	/**
	 * Returns the host part of this URI.
	 * @return a DNS name, an IPv4 address, or an IPv6 address in brackets
	 */
	public String host() {
		if (this.text != null) {
			return this.text.substring(0, this.text.lastIndexOf(':'));
		}
		byte[] ascii = new byte[Ipv4Format.length(this.ipv4) + Ipv4Format.PADDING];
		return new String(ascii, 0, Ipv4Format.write(this.ipv4, ascii, 0), StandardCharsets.ISO_8859_1);
	}

	/**
	 * Returns the port.
	 * @return 1 to 65535, or 0 if the port is not known yet
	 */
	public int port() {
		return this.port;
	}

	/**
	 * Returns the host as an IPv4 address, without a DNS lookup.
	 * @return a new address object, or {@code null} if the host is a DNS name or an IPv6
	 * address
	 */
	public @Nullable InetAddress ipv4Address() {
		if (this.text != null) {
			return null;
		}
		byte[] address = new byte[Integer.BYTES];
		for (int part = 0; part < address.length; part++) {
			address[part] = (byte) Ipv4Format.octet(this.ipv4, part);
		}
		try {
			return InetAddress.getByAddress(address);
		}
		catch (UnknownHostException ex) {
			throw new IllegalStateException("Internal error: the JVM rejected a valid IPv4 address", ex);
		}
	}

	/**
	 * Returns the length of the URI string.
	 * @return the number of characters, which are all ASCII
	 */
	public int length() {
		return this.length;
	}

	/**
	 * Writes the URI string into a byte array as ASCII.
	 * @param target the array, which must have space for {@link #length()} bytes
	 * @param begin the start index
	 * @return the index after the last byte written
	 */
	public int writeTo(byte[] target, int begin) {
		if (this.text == null) {
			// The colon and the port overwrite the padding after the address
			int colon = Ipv4Format.write(this.ipv4, target, begin);
			target[colon] = ':';
			return DecimalDigitWriter.write(this.port, target, colon + 1);
		}
		for (int i = 0; i < this.text.length(); i++) {
			target[begin + i] = (byte) this.text.charAt(i);
		}
		return begin + this.text.length();
	}

	/**
	 * Returns whether a range of a byte array contains exactly this URI.
	 * @param ascii the array
	 * @param begin the start index, inclusive
	 * @param end the end index, exclusive
	 * @return {@code true} if {@link #tryParse(byte[], int, int)} would return an equal
	 * URI
	 */
	public boolean isWritten(byte[] ascii, int begin, int end) {
		if (end - begin != this.length) {
			return false;
		}
		if (this.text == null) {
			int colon = end - DecimalDigitWriter.count(this.port) - 1;
			boolean hasPort = (this.port >= 1000) ? DecimalDigitWriter.isWrittenBefore(this.port, ascii, end)
					: port(ascii, colon + 1, end) == this.port;
			return hasPort && ascii[colon] == ':' && Ipv4Format.isWritten(this.ipv4, ascii, begin);
		}
		for (int i = 0; i < this.text.length(); i++) {
			if (this.text.charAt(i) != ascii[begin + i]) {
				return false;
			}
		}
		return true;
	}

	@Override
	public int compareTo(MemberUri other) {
		return toString().compareTo(other.toString());
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return this == other || (other instanceof MemberUri uri && this.ipv4 == uri.ipv4 && this.port == uri.port
				&& Objects.equals(this.text, uri.text));
	}

	@Override
	public int hashCode() {
		return (this.text != null) ? this.text.hashCode() : this.ipv4 * GOLDEN_RATIO_32 + this.port;
	}

	/**
	 * Returns a seeded hash code for hash tables whose keys come from the network. An
	 * attacker who does not know the seed cannot construct colliding URIs.
	 * @param seed a secret random number
	 * @return the hash code, which may differ between releases
	 */
	public int hashCode(long seed) {
		long hash = mix(seed ^ (((long) this.ipv4 << Integer.SIZE) | this.port));
		for (int begin = 0; this.text != null && begin < this.text.length(); begin += Long.BYTES) {
			long block = 0;
			for (int i = begin; i < Math.min(begin + Long.BYTES, this.text.length()); i++) {
				block = (block << Byte.SIZE) | this.text.charAt(i);
			}
			hash = mix(mix(hash + seed) ^ block);
		}
		return (int) (mix(hash + seed) >>> Integer.SIZE);
	}

	/** Mixes the bits of a number by XORing the two halves of a 128-bit product. */
	private static long mix(long number) {
		return (number * GOLDEN_RATIO_64) ^ Math.multiplyHigh(number, GOLDEN_RATIO_64);
	}

	/**
	 * Returns the URI string that is used on the wire.
	 * @return {@code host:port}
	 */
	@Override
	public String toString() {
		if (this.text != null) {
			return this.text;
		}
		byte[] ascii = new byte[length()];
		writeTo(ascii, 0);
		return new String(ascii, StandardCharsets.ISO_8859_1);
	}

}

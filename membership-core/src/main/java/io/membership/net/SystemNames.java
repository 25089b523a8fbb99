package io.membership.net;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * The names that this machine can look up. Thread-safe.
 * <p>
 * Java remembers for ten seconds that a name is unknown, which only the application may
 * change. It remembers the spelling, while name servers ignore case (RFC 4343). So an
 * unknown name is asked for again with other capitals, which change twice a second.
 */
final class SystemNames implements AddressBook.Lookup {

	/** The name servers of this machine. */
	static final String SYSTEM_SERVERS = "dns:";

	private static final long NANOS_PER_SPELLING = TimeUnit.MILLISECONDS.toNanos(500);

	/** So many last longer than Java remembers one. */
	private static final int SPELLINGS = 32;

	/**
	 * If this is set, Java asks no name server, and reads the file with regard to case.
	 */
	private static final @Nullable String HOSTS_FILE = System.getProperty("jdk.net.hosts.file");

	private final String servers;

	/** Name servers that are slow to fail are asked no more often than Java would. */
	private volatile long sparedUntilNanos = System.nanoTime();

	/**
	 * Creates the look-up.
	 * @param servers the name servers for services, see {@link ServiceRecords}
	 */
	SystemNames(String servers) {
		this.servers = servers;
	}

	@Override
	public InetAddress[] allByName(String host) throws UnknownHostException {
		try {
			return ask(host);
		}
		catch (UnknownHostException ex) {
			InetAddress[] found = askAfresh(host);
			if (found.length == 0) {
				throw ex;
			}
			return found;
		}
	}

	private InetAddress[] ask(String host) throws UnknownHostException {
		long begin = System.nanoTime();
		try {
			return InetAddress.getAllByName(host);
		}
		catch (UnknownHostException ex) {
			long now = System.nanoTime();
			if (now - begin > 2 * NANOS_PER_SPELLING) {
				this.sparedUntilNanos = now + SPELLINGS * NANOS_PER_SPELLING;
			}
			throw ex;
		}
	}

	private InetAddress[] askAfresh(String host) {
		long now = System.nanoTime();
		try {
			if (HOSTS_FILE != null) {
				return listed(host, Files.readAllLines(Path.of(HOSTS_FILE)));
			}
			return (now - this.sparedUntilNanos >= 0)
					? ask(spelled(host, Math.floorMod(now / NANOS_PER_SPELLING, SPELLINGS))) : new InetAddress[0];
		}
		catch (IOException ex) {
			return new InetAddress[0];
		}
	}

	/** Returns a name in which each bit of a number changes the case of a letter. */
	static String spelled(String host, int number) {
		char[] name = host.toCharArray();
		int bits = number;
		for (int i = 0; i < name.length; i++) {
			if (name[i] < 0x80 && Character.isLetter(name[i])) {
				name[i] = (char) (name[i] ^ ((bits & 1) * ('a' - 'A')));
				bits >>= 1;
			}
		}
		return new String(name);
	}

	/** Returns the addresses of a name in lines of hosts(5). */
	static InetAddress[] listed(String host, List<String> lines) {
		return lines.stream()
			.map((line) -> line.split("#", -1)[0].strip().split("\\s+", -1))
			.filter((words) -> Stream.of(words).skip(1).anyMatch(host::equalsIgnoreCase))
			.map((words) -> HostLiteral.address(words[0].contains(":") ? "[" + words[0] + "]" : words[0]))
			.filter(Objects::nonNull)
			.toArray(InetAddress[]::new);
	}

	/** A runtime that is cut down may lack what is needed for this, and only this. */
	@Override
	public List<MemberUri> byService(String service) throws UnknownHostException {
		try {
			return new ServiceRecords(this.servers).lookUp(service);
		}
		catch (NoClassDefFoundError ex) {
			throw new UnknownHostException(
					service + ": this Java runtime cannot ask for services, it lacks the module java.naming");
		}
	}

}

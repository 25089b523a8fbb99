package io.membership.net;

import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Array;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's socket from the commands of {@code -XX:OnOutOfMemoryError} and
 * {@code -XX:OnError}, which would hold the port of a process that is gone. Java does not
 * mark sockets as close-on-exec (JDK-8207335), but since version 22 it can call
 * {@code fcntl}. It warns of such calls, so only virtual machines that have a command
 * make them.
 */
final class CloseOnExec {

	private static final Logger logger = LoggerFactory.getLogger(CloseOnExec.class);

	private static final int JAVA_WITH_FOREIGN_FUNCTIONS = 22;

	private static final int F_SETFD = 2;

	private static final int FD_CLOEXEC = 1;

	private static final boolean IS_NEEDED = Runtime.version().feature() >= JAVA_WITH_FOREIGN_FUNCTIONS && hasCommand();

	private static final Set<Integer> waiting = ConcurrentHashMap.newKeySet();

	private static final LookupThreads thread = LookupThreads.withQueue("membership-close-on-exec", 1, 1);

	private CloseOnExec() {
	}

	/**
	 * Marks this process's sockets on a UDP or TCP port, where that is needed and
	 * possible.
	 */
	static void mark(int port) {
		if (IS_NEEDED) {
			mark(Set.of(port));
		}
	}

	/**
	 * The same on another thread, and for all ports that wait together: the search reads
	 * the tables of all sockets of the host.
	 */
	static void markSoon(int port) {
		try {
			if (IS_NEEDED) {
				waiting.add(port);
				thread.execute(CloseOnExec::markWaiting);
			}
		}
		catch (RejectedExecutionException | OutOfMemoryError ex) {
			logger.trace("Port {} is left to the next search", port, ex);
		}
	}

	private static void markWaiting() {
		Set<Integer> ports = Set.copyOf(waiting);
		if (waiting.removeAll(ports)) {
			mark(ports);
		}
	}

	private static void mark(Set<Integer> ports) {
		try {
			MethodHandle fcntl = fcntl();
			for (int descriptor : PortHolders.ownDescriptors(ports)) {
				if ((int) fcntl.invokeExact(descriptor, F_SETFD, FD_CLOEXEC) != 0) {
					logger.debug("Descriptor {} was not marked, and may be closed by now", descriptor);
				}
			}
		}
		catch (Throwable ex) {
			logger.debug("Commands of the virtual machine may inherit the ports {}", ports, ex);
		}
	}

	private static boolean hasCommand() {
		try {
			return ManagementFactory.getRuntimeMXBean()
				.getInputArguments()
				.stream()
				.anyMatch(
						(option) -> option.startsWith("-XX:OnOutOfMemoryError=") || option.startsWith("-XX:OnError="));
		}
		catch (Throwable ex) {
			logger.debug("The options of the virtual machine are unknown", ex);
			return false;
		}
	}

	/**
	 * Links {@code int fcntl(int, int, ...)}, by reflection since this is Java 17 code.
	 */
	private static MethodHandle fcntl() throws ReflectiveOperationException {
		Class<?> linkers = foreign("Linker");
		Object linker = linkers.getMethod("nativeLinker").invoke(null);
		Object library = linkers.getMethod("defaultLookup").invoke(linker);
		Optional<?> address = (Optional<?>) foreign("SymbolLookup").getMethod("find", String.class)
			.invoke(library, "fcntl");

		Class<?> layouts = foreign("MemoryLayout");
		Class<?> signatures = foreign("FunctionDescriptor");
		Object integer = foreign("ValueLayout").getField("JAVA_INT").get(null);
		Object signature = signatures.getMethod("of", layouts, layouts.arrayType())
			.invoke(null, integer, array(layouts, integer, integer, integer));

		Class<?> options = foreign("Linker$Option");
		Object variadic = options.getMethod("firstVariadicArg", int.class).invoke(null, 2);
		return (MethodHandle) linkers
			.getMethod("downcallHandle", foreign("MemorySegment"), signatures, options.arrayType())
			.invoke(linker, address.orElseThrow(), signature, array(options, variadic));
	}

	private static Class<?> foreign(String name) throws ClassNotFoundException {
		return Class.forName("java.lang.foreign." + name);
	}

	private static Object array(Class<?> type, Object... elements) {
		Object array = Array.newInstance(type, elements.length);
		System.arraycopy(elements, 0, array, 0, elements.length);
		return array;
	}

}

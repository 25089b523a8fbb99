package io.membership.net;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Array;
import java.util.Optional;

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

	private CloseOnExec() {
	}

	/**
	 * Marks this process's sockets on a UDP or TCP port, where that is needed and
	 * possible.
	 */
	static void mark(int port) {
		try {
			if (Runtime.version().feature() >= JAVA_WITH_FOREIGN_FUNCTIONS && hasCommand()) {
				for (int descriptor : PortHolders.ownDescriptors(port)) {
					if ((int) fcntl().invokeExact(descriptor, F_SETFD, FD_CLOEXEC) != 0) {
						throw new IOException("fcntl failed for descriptor " + descriptor);
					}
				}
			}
		}
		catch (Throwable ex) {
			logger.debug("Commands of the virtual machine may inherit port {}", port, ex);
		}
	}

	private static boolean hasCommand() {
		return ManagementFactory.getRuntimeMXBean()
			.getInputArguments()
			.stream()
			.anyMatch((option) -> option.startsWith("-XX:OnOutOfMemoryError=") || option.startsWith("-XX:OnError="));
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

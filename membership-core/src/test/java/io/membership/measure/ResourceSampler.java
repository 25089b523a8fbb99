package io.membership.measure;

import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.management.JMException;
import javax.management.ObjectName;

import com.sun.management.OperatingSystemMXBean;

/**
 * Samples the resource usage of this process.
 */
final class ResourceSampler {

	static final String CPU_MILLIS = "cpu-millis";

	/**
	 * The key prefix for the instance count of an engine class.
	 */
	static final String OBJECTS_OF = "objects-of:";

	/** Name prefixes of the classes that fill bounded caches. */
	private static final List<String> CACHED_CLASSES = List.of("io.membership.MemberUri",
			"io.membership.wire.encryption.SenderReplayCache$", "io.membership.wire.encryption.ReplayWindow",
			"io.membership.net.AddressBook$", "io.membership.swim.probe.EventReplayProtection$Challenge");

	private static final String ENGINE = "io.membership.";

	private static final String MEASUREMENT = ResourceSampler.class.getPackageName();

	private ResourceSampler() {
	}

	/** Collects garbage and returns all metrics. Sizes are in bytes. */
	@SuppressWarnings("ExplicitGC")
	static Map<String, Long> sample() throws IOException, JMException {
		Map<String, Long> classes = objects();
		System.gc();
		Map<String, Long> metrics = new LinkedHashMap<>();
		metrics.put(ResourceMetric.HEAP.key(), ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
		metrics.put(ResourceMetric.THREADS.key(), (long) ManagementFactory.getThreadMXBean().getThreadCount());
		metrics.put(ResourceMetric.FILES.key(), files());
		metrics.put(ResourceMetric.DIRECT.key(), direct());
		metrics.put(ResourceMetric.CLASSES.key(),
				(long) ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
		metrics.put(ResourceMetric.METASPACE.key(), pools("Metaspace"));
		metrics.put(ResourceMetric.CODE.key(), pools("Code"));
		metrics.put(ResourceMetric.RESIDENT.key(), resident());
		metrics.put(CPU_MILLIS,
				((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime() / 1_000_000);
		metrics.put(ResourceMetric.OBJECTS.key(), count(classes, false));
		metrics.put(ResourceMetric.KEPT.key(), count(classes, true));
		classes.forEach((name, count) -> metrics.put(OBJECTS_OF + name, count));
		return metrics;
	}

	private static long count(Map<String, Long> classes, boolean kept) {
		return classes.entrySet()
			.stream()
			.filter((type) -> CACHED_CLASSES.stream().anyMatch(type.getKey()::startsWith) == kept)
			.mapToLong(Map.Entry::getValue)
			.sum();
	}

	private static long files() throws IOException {
		try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
			return files.count();
		}
	}

	private static long direct() {
		return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)
			.stream()
			.filter((pool) -> pool.getName().equals("direct"))
			.mapToLong(BufferPoolMXBean::getMemoryUsed)
			.sum();
	}

	private static long pools(String name) {
		return ManagementFactory.getMemoryPoolMXBeans()
			.stream()
			.filter((pool) -> pool.getName().startsWith(name))
			.map(MemoryPoolMXBean::getUsage)
			.mapToLong((usage) -> usage.getUsed())
			.sum();
	}

	private static long resident() throws IOException {
		return Files.readAllLines(Path.of("/proc/self/status"))
			.stream()
			.filter((line) -> line.startsWith("VmRSS:"))
			.mapToLong((line) -> Long.parseLong(line.replaceAll("\\D", "")) * 1024)
			.sum();
	}

	/** Returns the number of live instances of each engine class. */
	private static Map<String, Long> objects() throws JMException {
		String histogram = (String) ManagementFactory.getPlatformMBeanServer()
			.invoke(new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcClassHistogram",
					new Object[] { new String[0] }, new String[] { String[].class.getName() });
		return histogram.lines()
			.map((line) -> line.trim().split("\\s+", -1))
			.filter((columns) -> columns.length >= 4 && columns[3].startsWith(ENGINE)
					&& !columns[3].startsWith(MEASUREMENT))
			.collect(Collectors.toMap((columns) -> columns[3].replaceAll("\\$\\$Lambda.*", "\\$\\$Lambda"),
					(columns) -> Long.parseLong(columns[1]), Long::sum, LinkedHashMap::new));
	}

}

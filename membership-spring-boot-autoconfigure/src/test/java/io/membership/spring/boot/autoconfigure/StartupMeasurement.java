package io.membership.spring.boot.autoconfigure;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import com.sun.management.OperatingSystemMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

/**
 * Measures the startup time of a web application with Actuator and Spring Cloud, with and
 * without this library. Each run uses a new process. The normal build skips this class.
 * Run it as follows, where the number is the count of runs: <pre>
 * mvn -B -ntp verify -pl membership-core,membership-spring-boot-autoconfigure \
 *   -Dsurefire.failIfNoSpecifiedTests=false -Dtest=StartupMeasurement -Dmembership.startup=10
 * </pre>
 */
final class StartupMeasurement {

	@Test
	@EnabledIfSystemProperty(named = "membership.startup", matches = "\\d+")
	void measure() throws Exception {
		main(new String[] { System.getProperty("membership.startup") });
	}

	/**
	 * Runs the measurement and prints the medians.
	 * @param arguments the number of runs
	 */
	public static void main(String[] arguments) throws Exception {
		String classPath = System.getProperty("java.class.path");
		List<Cost> with = new ArrayList<>();
		List<Cost> without = new ArrayList<>();
		for (int i = 0; i < Integer.parseInt(arguments[0]); i++) {
			without.add(start(without(classPath)));
			with.add(start(classPath));
		}
		System.out.println("without: " + Cost.median(without));
		System.out.println("with: " + Cost.median(with));
	}

	private static String without(String classPath) {
		return Arrays.stream(classPath.split(File.pathSeparator, -1))
			.filter((entry) -> !isLibraryEntry(Path.of(entry)))
			.collect(Collectors.joining(File.pathSeparator));
	}

	private static boolean isLibraryEntry(Path entry) {
		return entry.endsWith("classes") || entry.getFileName().toString().startsWith("membership-");
	}

	/**
	 * Starts the application once. Spring Cloud Bus is disabled, because it is on the
	 * test class path, and its startup fails without a broker or this library.
	 */
	private static Cost start(String classPath) throws IOException, InterruptedException {
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
				classPath, MeasuredApplication.class.getName(), "--server.port=0", "--membership.address=127.0.0.1",
				"--membership.port=0", "--spring.cloud.bus.enabled=false", "--spring.main.banner-mode=off",
				"--logging.level.root=error")
			.redirectError(ProcessBuilder.Redirect.INHERIT)
			.start();
		try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
			StringBuilder log = new StringBuilder();
			for (String line = output.readLine(); line != null; line = output.readLine()) {
				if (line.startsWith(MeasuredApplication.COST)) {
					return Cost.parse(line);
				}
				log.append('\n').append(line);
			}
			throw new IllegalStateException("The application did not start. Its output was:" + log);
		}
		finally {
			process.destroyForcibly().waitFor();
		}
	}

	/**
	 * The cost of one startup.
	 *
	 * @param elapsed the time since the JVM started, in milliseconds
	 * @param cpu the CPU time of the process, in milliseconds
	 */
	private record Cost(double elapsed, double cpu) {

		static Cost parse(String line) {
			String[] parts = line.substring(MeasuredApplication.COST.length()).split(" ", -1);
			return new Cost(Double.parseDouble(parts[0]), Double.parseDouble(parts[1]));
		}

		static Cost median(List<Cost> costs) {
			return new Cost(median(costs.stream().mapToDouble(Cost::elapsed).sorted().toArray()),
					median(costs.stream().mapToDouble(Cost::cpu).sorted().toArray()));
		}

		private static double median(double[] sorted) {
			return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
		}

		@Override
		public String toString() {
			return String.format(Locale.ROOT, "%.0f ms, and %.0f ms of CPU time", this.elapsed, this.cpu);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class MeasuredApplication {

		private static final String COST = "cost: ";

		/**
		 * Starts the application and prints the cost of its startup.
		 * @param arguments the command-line properties
		 */
		public static void main(String[] arguments) {
			SpringApplication.run(MeasuredApplication.class, arguments);
			long elapsed = ManagementFactory.getRuntimeMXBean().getUptime();
			long cpu = ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
			System.out.println(COST + elapsed + " " + cpu / 1_000_000);
		}

	}

}

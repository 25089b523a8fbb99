package io.membership.benchmark;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;

import javax.management.JMException;
import javax.management.ObjectName;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.ProbeResult;
import io.membership.process.ParentProcessIo;

/**
 * Child process that runs one node with default options for heap and CPU measurements. It
 * reads these commands from standard input: <pre>
 *  members     prints "members COUNT"
 *  probe       pings all members and prints "probed COUNT" with the number of responses
 *  histogram   collects garbage, then prints "class BYTES NAME" per class, and "end"
 * </pre>
 */
final class ProfiledNodeProcess {

	/**
	 * The maximum number of concurrent probes. The limit keeps the responses from
	 * arriving in one burst.
	 */
	private static final int PROBES_AT_ONCE = 20;

	/**
	 * Column indexes in a histogram line: rank, instances, bytes, class, optional module.
	 */
	private static final int BYTES = 2;

	private static final int CLASS = 3;

	private ProfiledNodeProcess() {
	}

	/**
	 * Starts the node and prints "started".
	 * @param arguments the address and the port
	 */
	public static void main(String[] arguments) throws IOException {
		Membership node = Membership.builder()
			.bindAddress(arguments[0])
			.advertisedHost(arguments[0])
			.port(Integer.parseInt(arguments[1]))
			.build();
		node.start();
		ParentProcessIo.write("started");
		ParentProcessIo.readUntilClosed((command) -> execute(command, node));
	}

	private static void execute(String command, Membership node) {
		try {
			switch (command) {
				case "members" -> ParentProcessIo.write("members " + node.members().size());
				case "probe" -> ParentProcessIo.write("probed " + probe(node));
				case "histogram" -> histogram();
				default -> throw new IllegalArgumentException("Unknown command: " + command);
			}
		}
		catch (InterruptedException | JMException ex) {
			ParentProcessIo.write("failed " + ex);
		}
	}

	private static int probe(Membership node) throws InterruptedException {
		int answered = 0;
		List<MemberUri> all = node.members()
			.keySet()
			.stream()
			.filter((uri) -> !uri.equals(node.myself().uri()))
			.toList();
		for (int from = 0; from < all.size(); from += PROBES_AT_ONCE) {
			answered += all.subList(from, Math.min(from + PROBES_AT_ONCE, all.size()))
				.stream()
				.map(node::probeUri)
				.toList()
				.stream()
				.mapToInt((result) -> (result.join() instanceof ProbeResult.Alive) ? 1 : 0)
				.sum();
			TimeUnit.MILLISECONDS.sleep(1);
		}
		return answered;
	}

	private static void histogram() throws JMException {
		String text = (String) ManagementFactory.getPlatformMBeanServer()
			.invoke(ObjectName.getInstance("com.sun.management:type=DiagnosticCommand"), "gcClassHistogram",
					new Object[] { new String[0] }, new String[] { String[].class.getName() });
		text.lines()
			.map((line) -> line.strip().split("\\s+", -1))
			.filter((fields) -> fields[0].endsWith(":") && fields.length > CLASS)
			.forEach((fields) -> ParentProcessIo.write("class " + fields[BYTES] + " " + fields[CLASS]));
		ParentProcessIo.write("end");
	}

}

package io.membership.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * What Linux counts, read from {@code /proc}.
 */
final class ProcFiles {

	/** Ticks of a processor in a second, on every platform that has a {@code /proc}. */
	private static final double TICKS = 100;

	private static final int USER_TIME = 11;

	private static final int SYSTEM_TIME = 12;

	/** Idle and waiting for a disk, which is idle, too. */
	private static final int IDLE_TIME = 3;

	private static final int DISK_TIME = 4;

	/** Guests, which come after these, are counted as users already. */
	private static final int TIMES = 8;

	private ProcFiles() {
	}

	/** Returns what all processors did since the machine was started. */
	static Processors processors() throws IOException {
		return Processors.of(Files.readString(Path.of("/proc/stat")));
	}

	/** Returns the processor time of processes, in seconds. */
	static double cpuSeconds(List<Long> pids) throws IOException {
		double seconds = 0;
		for (long pid : pids) {
			String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
			// The name in parentheses may have spaces
			String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
			seconds += (Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[SYSTEM_TIME])) / TICKS;
		}
		return seconds;
	}

	/** Returns what was sent over IPv4 in the network namespaces of some processes. */
	static Sent sent(List<Long> pids) throws IOException {
		long packets = 0;
		long bytes = 0;
		for (long pid : pids) {
			packets += counter(Path.of("/proc/" + pid + "/net/snmp"), "Ip:", "OutRequests");
			bytes += counter(Path.of("/proc/" + pid + "/net/netstat"), "IpExt:", "OutOctets");
		}
		return new Sent(packets, bytes);
	}

	/** Each group has a line of names, and a line of values. */
	private static long counter(Path file, String group, String name) throws IOException {
		List<List<String>> lines = Files.readAllLines(file)
			.stream()
			.filter((line) -> line.startsWith(group))
			.map((line) -> List.of(line.split(" ", -1)))
			.toList();
		return Long.parseLong(lines.get(1).get(lines.get(0).indexOf(name)));
	}

	/**
	 * What hosts sent.
	 *
	 * @param packets IP packets
	 * @param bytes their bytes, IP headers included
	 */
	record Sent(long packets, long bytes) {

	}

	/**
	 * What all processors together did, in ticks.
	 *
	 * @param idle nothing
	 * @param total anything at all
	 */
	record Processors(long idle, long total) {

		static Processors of(String stat) {
			long[] times = Arrays.stream(stat.lines().findFirst().orElse("").split(" +", -1))
				.skip(1)
				.limit(TIMES)
				.mapToLong(Long::parseLong)
				.toArray();
			return new Processors(times[IDLE_TIME] + times[DISK_TIME], Arrays.stream(times).sum());
		}

		/** Returns which share of the time since then was idle, from 0 to 1. */
		double idleSince(Processors before) {
			long passed = this.total - before.total;
			return (passed > 0) ? (double) (this.idle - before.idle) / passed : 0;
		}

	}

}

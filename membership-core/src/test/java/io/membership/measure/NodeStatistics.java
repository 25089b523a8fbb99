package io.membership.measure;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

import io.membership.DropReason;
import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

/**
 * A node's statistics at one instant, sent between processes as a line of text. All
 * values except the member counts and the heap size are cumulative.
 *
 * @param node the node
 * @param micros the time in microseconds since the epoch
 * @param cpuMicros the CPU time of the process
 * @param heapBytes the heap usage after the last garbage collection
 * @param received the number of received packets
 * @param members the number of members that have a process
 * @param fakeMembers the number of members that the load generator invented
 * @param failures the number of unexpected errors
 * @param dropped the number of dropped packets and rumors, by reason
 */
record NodeStatistics(MemberUri node, long micros, long cpuMicros, long heapBytes, long received, int members,
		int fakeMembers, long failures, Map<DropReason, Long> dropped) {

	private static final String MARK = "#";

	static @Nullable NodeStatistics parse(String line) {
		String[] words = line.split(" ", -1);
		if (!words[0].equals(MARK)) {
			return null;
		}
		Map<DropReason, Long> dropped = new EnumMap<>(DropReason.class);
		for (int i = 9; i < words.length; i += 2) {
			dropped.put(DropReason.valueOf(words[i]), Long.parseLong(words[i + 1]));
		}
		return new NodeStatistics(MemberUri.parse(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]),
				Long.parseLong(words[4]), Long.parseLong(words[5]), Integer.parseInt(words[6]),
				Integer.parseInt(words[7]), Long.parseLong(words[8]), dropped);
	}

	@Override
	public String toString() {
		StringBuilder line = new StringBuilder(
				String.format(Locale.ROOT, "%s %s %d %d %d %d %d %d %d", MARK, this.node, this.micros, this.cpuMicros,
						this.heapBytes, this.received, this.members, this.fakeMembers, this.failures));
		this.dropped.forEach((reason, count) -> line.append(' ').append(reason.name()).append(' ').append(count));
		return line.toString();
	}

	/** Formats the rates per second since an earlier sample. */
	String since(NodeStatistics before) {
		double seconds = (this.micros - before.micros) / 1e6;
		StringBuilder text = new StringBuilder(String.format(Locale.ROOT,
				"cpu=%.0f%% heap-after-gc=%.1fMB received=%.0f/s members=%d made-up=%d failures=%d",
				100 * (this.cpuMicros - before.cpuMicros) / 1e6 / seconds, this.heapBytes / 1e6,
				(this.received - before.received) / seconds, this.members, this.fakeMembers, this.failures));
		this.dropped.forEach((reason, count) -> {
			long more = count - before.dropped.getOrDefault(reason, 0L);
			if (more > 0) {
				text.append(String.format(Locale.ROOT, " %s=%.0f/s", reason, more / seconds));
			}
		});
		return text.toString();
	}

}

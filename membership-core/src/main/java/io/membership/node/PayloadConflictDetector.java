package io.membership.node;

import java.lang.StackWalker.StackFrame;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.Member;
import io.membership.Messages;
import io.membership.Ownership;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once about each metadata entry that both the application and a feature of this
 * node write. Both use the same public method, so the caller's package identifies the
 * writer. Only writes to the library's entries inspect the stack. Thread-safe.
 */
final class PayloadConflictDetector {

	private static final Logger logger = LoggerFactory.getLogger(PayloadConflictDetector.class);

	/** For each of the library's entries, a part of its writers' package name. */
	private static final Map<String, String> WRITERS = Map.ofEntries(Map.entry(Ownership.PAYLOAD_KEY, ".ownership."),
			Map.entry(Messages.PAYLOAD_KEY, ".messaging."), Map.entry("bus-id", ".bus."),
			Map.entry("bus-turns", ".bus."), Map.entry("discovery", ".discovery."),
			Map.entry("discovery-calls", ".discovery."), Map.entry("discovery-health", ".discovery."),
			Map.entry("discovery-ready", ".discovery."), Map.entry("exclusive", ".exclusive."),
			Map.entry("stomp", ".stomp."), Map.entry("trace-context", ".trace."));

	private final Set<String> featureKeys = ConcurrentHashMap.newKeySet();

	private final Set<String> applicationKeys = ConcurrentHashMap.newKeySet();

	private final Set<String> reportedKeys = ConcurrentHashMap.newKeySet();

	/**
	 * Records a change. The caller must be {@code setPayload}.
	 * @param before this member before the change, because an application may write back
	 * a copy of the whole payload
	 */
	void onChange(String key, @Nullable Object value, Member before) {
		String writer = WRITERS.get(key);
		if (writer == null || (value != null && value.equals(before.payload().get(key)))) {
			return;
		}
		String caller = callerOfSetPayload();
		if (caller.startsWith("io.membership.spring.boot.test.")) {
			// The test kit switches and restores the entries of features.
			return;
		}
		boolean byFeature = caller.startsWith("io.membership.") && caller.contains(writer);
		Set<String> own = byFeature ? this.featureKeys : this.applicationKeys;
		Set<String> other = byFeature ? this.applicationKeys : this.featureKeys;
		if (value != null) {
			own.add(key);
		}
		else {
			own.remove(key);
		}
		if (other.contains(key) && this.reportedKeys.add(key)) {
			logger.warn("The application writes a metadata entry that a feature of this node uses: key={}. "
					+ "Each overwrites the other's value, which can stop the feature. Rename the application's "
					+ "entry in 'membership.payload' or in the call of setPayload.", key);
		}
	}

	private static String callerOfSetPayload() {
		return StackWalker.getInstance()
			.walk((frames) -> callerIn(frames.dropWhile((frame) -> !isSetPayload(frame)).iterator()));
	}

	/** A proxy or a spy of the node has a {@code setPayload} of its own, further out. */
	private static String callerIn(Iterator<StackFrame> frames) {
		String caller = "";
		while (frames.hasNext()) {
			StackFrame frame = frames.next();
			if (isSetPayload(frame)) {
				caller = "";
				continue;
			}
			caller = caller.isEmpty() ? frame.getClassName() : caller;
			if (frame.getClassName().startsWith("io.membership.")) {
				break;
			}
		}
		return caller;
	}

	private static boolean isSetPayload(StackFrame frame) {
		return frame.getMethodName().equals("setPayload");
	}

}

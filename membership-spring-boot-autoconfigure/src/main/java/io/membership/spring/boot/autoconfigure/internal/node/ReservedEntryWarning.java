package io.membership.spring.boot.autoconfigure.internal.node;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.Membership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once for each configured metadata entry that a feature replaces. */
final class ReservedEntryWarning {

	private static final Logger logger = LoggerFactory.getLogger(ReservedEntryWarning.class);

	private static final Set<String> RESERVED = Set.of("bus-id", "bus-turns", "discovery", "discovery-calls",
			"discovery-health", "discovery-ready", "exclusive", "message-topics", "ownership", "stomp",
			"trace-context");

	private ReservedEntryWarning() {
	}

	/** Watches a node that has only its configured entries so far. */
	static void watch(Membership node) {
		Map<String, Object> configured = new ConcurrentHashMap<>();
		RESERVED.forEach((key) -> configured.compute(key, (any, none) -> node.myself().payload().get(key)));
		if (configured.isEmpty()) {
			return;
		}
		node.subscribe((event) -> configured.forEach((key, original) -> {
			Object value = node.myself().payload().get(key);
			// Features write lists and maps, whereas a refresh writes text
			if ((value instanceof List || value instanceof Map) && !value.equals(original)) {
				configured.remove(key);
				logger.warn(
						"A configured metadata entry has been replaced, and a feature uses its name: key={}. "
								+ "Rename the entry in 'membership.payload' or in the MembershipPayloadCustomizer.",
						key);
			}
		}));
	}

}

package io.membership.spring.boot.autoconfigure.internal.trace;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.membership.InvalidPayloadException;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.Membership;
import io.membership.MembershipEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.event.EventListener;

/**
 * Announces in this node's payload that it removes trace context from received events,
 * and checks whether all other members do the same. A member without this support would
 * see the trace context as an unknown property, and a strict JSON mapper would drop the
 * event.
 * <p>
 * A member with a tracer announces its support at startup. A member without a tracer
 * announces it only after it has seen a tracing member, so payloads are unchanged in a
 * cluster without tracing.
 */
public final class TraceSupportAnnouncer implements SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory
		.getLogger("io.membership.spring.boot.autoconfigure.internal.trace.TraceReaders");

	/**
	 * The key of the payload entry. Its value holds the format version and whether the
	 * member has a tracer.
	 */
	private static final String PAYLOAD_KEY = "trace-context";

	private static final List<Object> WITH_TRACER = List.of(1L, true);

	private static final List<Object> WITHOUT_TRACER = List.of(1L, false);

	private final Membership node;

	private final ClusterTracing tracing;

	private final AtomicBoolean hasAnnounced = new AtomicBoolean();

	public TraceSupportAnnouncer(Membership node, ClusterTracing tracing) {
		this.node = node;
		this.tracing = tracing;
	}

	@Override
	public void afterSingletonsInstantiated() {
		if (this.tracing.findTracer()) {
			announce(WITH_TRACER);
		}
	}

	@EventListener
	void onMembershipEvent(MembershipEvent event) {
		if (!this.hasAnnounced.get() && WITH_TRACER.equals(event.member().payload().get(PAYLOAD_KEY))) {
			announce(WITHOUT_TRACER);
		}
	}

	private void announce(List<Object> entry) {
		this.hasAnnounced.set(true);
		try {
			this.node.setPayload(PAYLOAD_KEY, entry);
		}
		catch (InvalidPayloadException ex) {
			logger.warn("Cluster events are sent without trace context, because the payload of this node has no"
					+ " room to announce tracing support. {}", ex.getMessage());
		}
	}

	/**
	 * Returns whether every member that would receive an event from the node supports
	 * trace context.
	 */
	static boolean isSupportedByAllMembers(Membership node) {
		for (Member member : node.members().values()) {
			Object entry = member.payload().get(PAYLOAD_KEY);
			if (receivesEvents(member) && !WITH_TRACER.equals(entry) && !WITHOUT_TRACER.equals(entry)) {
				logger.debug("Sending an event without trace context, because a member does not support it: member={}",
						member.uri());
				return false;
			}
		}
		return true;
	}

	/**
	 * Returns whether a member receives events. Tarantool members do not, and are
	 * recognized by their missing boot id.
	 */
	private static boolean receivesEvents(Member member) {
		return member.bootId() != null
				&& (member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.SUSPECT);
	}

}

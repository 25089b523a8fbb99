package io.membership;

import java.net.InetSocketAddress;
import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * How a node itself is doing, for health checks and gauges.
 *
 * @param running whether the node takes part in the mesh
 * @param boundAddress the address of the socket, or {@code null} while not running
 * @param sinceLastPeriod the time since the protocol last began a period, or {@code null}
 * while not running
 * @param period how long that period shall last: longer than the option says while the
 * node distrusts itself ({@link MembershipExtension#LOCAL_HEALTH}); {@code null} while
 * not running
 * @param pendingRumors how many rumors wait to be passed on
 * @param eventBacklog how many events wait for the listeners
 * @param tombstones of how many members that were forgotten this node still knows that
 * they are gone
 * @param duplicateUri whether another process was heard of that uses this node's URI
 * @param failures how many unexpected errors the threads of this node ran into, and went
 * on
 * @param unansweredFor for how long nobody has answered this node, although it was told
 * seeds or knows members that did not say goodbye: it is cut off, or they are all gone;
 * {@code null} while somebody answers, or nobody need
 */
public record MembershipState(boolean running, @Nullable InetSocketAddress boundAddress,
		@Nullable Duration sinceLastPeriod, @Nullable Duration period, int pendingRumors, int eventBacklog,
		int tombstones, boolean duplicateUri, long failures, @Nullable Duration unansweredFor) {

	/**
	 * Creates the state of a node that somebody answers, or that is alone on purpose.
	 * @param running whether the node takes part in the mesh
	 * @param boundAddress the address of the socket, or {@code null}
	 * @param sinceLastPeriod the time since the protocol last began a period, or
	 * {@code null}
	 * @param period how long that period shall last, or {@code null}
	 * @param pendingRumors how many rumors wait to be passed on
	 * @param eventBacklog how many events wait for the listeners
	 * @param tombstones of how many forgotten members something is still known
	 * @param duplicateUri whether another process uses this node's URI
	 * @param failures how many unexpected errors there were
	 */
	public MembershipState(boolean running, @Nullable InetSocketAddress boundAddress,
			@Nullable Duration sinceLastPeriod, @Nullable Duration period, int pendingRumors, int eventBacklog,
			int tombstones, boolean duplicateUri, long failures) {
		this(running, boundAddress, sinceLastPeriod, period, pendingRumors, eventBacklog, tombstones, duplicateUri,
				failures, null);
	}

	/**
	 * Returns whether nobody answers this node, although others should.
	 * @return whether {@link #unansweredFor()} says for how long
	 */
	public boolean unanswered() {
		return this.unansweredFor != null;
	}

}

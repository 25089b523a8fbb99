package io.membership.spring.boot.autoconfigure.dashboard;

import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.concurrent.ResilientExecutor;
import io.membership.concurrent.Threads;
import io.membership.node.listeners.ListenerThreading;
import io.membership.spring.boot.autoconfigure.internal.NodeState;
import io.membership.spring.boot.history.MembershipChange;
import io.membership.spring.boot.history.MembershipHistory;
import io.membership.support.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;

/**
 * Streams membership changes to dashboard clients (browser tabs) as server-sent events
 * (SSE). A frame is one encoded SSE event.
 * <p>
 * {@link #onEvent} only records which members changed. A dedicated thread publishes the
 * current state of those members in batches. Writes never block, so a slow client cannot
 * delay other clients or the node's listeners.
 */
final class DashboardEventStream implements MembershipListener, ListenerThreading, SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(DashboardEventStream.class);

	/**
	 * The lifecycle phase, which makes this bean stop between two other shutdown steps.
	 * First, the node leaves the cluster, and the clients see that event. Then this bean
	 * stops and closes the streams. Finally, the web server shuts down gracefully, and
	 * has no open streams to wait for.
	 */
	static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 768;

	/** Changes within this window are batched into one frame. */
	private static final Duration BATCH_WINDOW = Duration.ofMillis(100);

	/**
	 * How often this class polls each member's round-trip time, {@linkplain Member#via()
	 * indirect prober} and whether it has another key. Polling is needed because no
	 * membership event reports changes to these values.
	 */
	private static final Duration REACHABILITY_POLL_INTERVAL = Duration.ofSeconds(5);

	/**
	 * Leaving the cluster empties the member list. The empty list is published after this
	 * delay. During an application shutdown, this bean stops first, so browsers keep
	 * showing the last members.
	 */
	private static final Duration LEAVE_REFRESH_DELAY = Duration.ofSeconds(3);

	private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(10);

	/** How long a client may leave frames unread before it is disconnected. */
	private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

	private static final String HEARTBEAT = "event: beat\ndata: {}\n\n";

	private static final byte[] HEARTBEAT_FRAME = HEARTBEAT.getBytes(StandardCharsets.US_ASCII);

	/** The SSE field that sets the browser's reconnection delay, in milliseconds. */
	private static final String RETRY_FIELD = "retry: 2000\n";

	private static final byte[] END_FRAME = "event: end\ndata: {}\n\n".getBytes(StandardCharsets.US_ASCII);

	private final Membership membership;

	private final MembershipHistory history;

	private final DashboardStateSerializer serializer;

	private final int maxClients;

	private final SseFrameBuffer frames;

	private final Clock clock = Clock.systemUTC();

	/**
	 * A random prefix for SSE event IDs, which changes each time this stream starts. A
	 * reconnecting client sends the last ID that it received. An ID with a different
	 * prefix was issued before a restart, so the client then receives the full state.
	 */
	private volatile String eventIdPrefix = "";

	private final Set<DashboardClient> clients = ConcurrentHashMap.newKeySet();

	private final Object monitor = new Object();

	private final Set<MemberUri> changedMembers = new LinkedHashSet<>();

	private final Map<MemberUri, Reachability> reachability = new HashMap<>();

	private final LogThrottle.PerKey failureWarnings = LogThrottle.perKey(logger);

	private long lastChangeId;

	private @Nullable NodeDiagnostics lastPublishedDiagnostics;

	private @Nullable ResilientExecutor executor;

	DashboardEventStream(Membership membership, String clusterName, MembershipHistory history,
			MembershipDashboardProperties properties, SseFrameBuffer frames) {
		this.membership = membership;
		this.history = history;
		this.serializer = new DashboardStateSerializer(clusterName, properties.getZoneKey());
		this.maxClients = properties.getMaxClients();
		this.frames = frames;
		membership.subscribe(this);
	}

	/**
	 * Returns {@code true}. The node then calls this listener on a different thread than
	 * the application's listeners, so a slow application listener cannot delay the
	 * dashboard.
	 */
	@Override
	public boolean isPrompt() {
		return true;
	}

	@Override
	public void onEvent(MembershipEvent event) {
		this.serializer.recordEvent(event, this.clock.instant());
		synchronized (this.monitor) {
			if (this.changedMembers.isEmpty() && this.executor != null) {
				this.executor.schedule(BATCH_WINDOW, () -> runAndLogFailure(this::publishChanges));
			}
			this.changedMembers.add(event.member().uri());
			if (this.executor != null && isLocalMemberLeft(event.member())) {
				this.executor.schedule(LEAVE_REFRESH_DELAY, () -> runAndLogFailure(this::publishFullState));
			}
		}
	}

	private boolean isLocalMemberLeft(Member member) {
		return member.status() == MemberStatus.LEFT && member.uri().equals(this.membership.myself().uri());
	}

	// Clients

	/**
	 * Returns whether new clients are rejected. They are rejected if the maximum number
	 * of clients is connected, or if this stream is stopped.
	 */
	boolean isFull() {
		synchronized (this.monitor) {
			return this.executor == null || this.clients.size() >= this.maxClients;
		}
	}

	/**
	 * Registers a new client.
	 * @param lastEventId the ID of the last frame that the client received, if any
	 * @param clientFactory creates the client from its read position in the frame buffer
	 * @return the client, or empty if the maximum number of clients is connected or this
	 * stream is stopped
	 */
	<C extends DashboardClient> Optional<C> open(@Nullable String lastEventId,
			Function<SseFrameCursor, C> clientFactory) {
		synchronized (this.monitor) {
			if (isFull()) {
				return Optional.empty();
			}
			C client = clientFactory.apply(cursor(lastEventId));
			this.clients.add(client);
			return Optional.of(client);
		}
	}

	private SseFrameCursor cursor(@Nullable String lastEventId) {
		long number = number(lastEventId);
		long last = this.frames.lastNumber();
		if (number >= 0 && this.frames.canResumeFrom(number)) {
			// The page stays stale until its first event, so one that has missed nothing
			// gets a heartbeat at once
			String opening = RETRY_FIELD + ((number == last) ? HEARTBEAT : "\n");
			return new SseFrameCursor(this.frames, number, opening.getBytes(StandardCharsets.US_ASCII));
		}
		// Forget the last published diagnostics, so that the next frame includes them.
		// The new client starts with newer values, and would otherwise miss a change back
		// to the published ones.
		this.lastPublishedDiagnostics = null;
		return new SseFrameCursor(this.frames, last, frame(RETRY_FIELD, "state", last, state()));
	}

	/**
	 * Returns the frame number in an SSE event ID. Returns -1 if the ID is missing or
	 * malformed, or was issued before the last start.
	 */
	private long number(@Nullable String eventId) {
		if (eventId == null || !eventId.startsWith(this.eventIdPrefix + "-")) {
			return -1;
		}
		try {
			return Long.parseLong(eventId.substring(this.eventIdPrefix.length() + 1));
		}
		catch (NumberFormatException _) {
			return -1;
		}
	}

	void removeClient(DashboardClient client) {
		this.clients.remove(client);
	}

	/** Returns the full current state as JSON. */
	String state() {
		return this.serializer.serialize(this.membership.myself().uri(), this.clock.instant(),
				this.membership.members().values(), NodeState.membersWithOtherKey(this.membership), null,
				this.history.changes(), NodeDiagnostics.of(this.membership));
	}

	// Publishing

	private void publishChanges() {
		synchronized (this.monitor) {
			List<MemberUri> uris = List.copyOf(this.changedMembers);
			this.changedMembers.clear();
			NodeDiagnostics now = NodeDiagnostics.of(this.membership);
			NodeDiagnostics changedDiagnostics = now.equals(this.lastPublishedDiagnostics) ? null : now;
			this.lastPublishedDiagnostics = now;
			if (!uris.isEmpty() || changedDiagnostics != null) {
				this.frames.append(
						frame("", "change", this.frames.lastNumber() + 1, serializeChanges(uris, changedDiagnostics)));
			}
		}
		this.clients.forEach(DashboardClient::writePending);
	}

	/**
	 * Serializes the current state of the given members.
	 * <p>
	 * The state in the membership event is not used, because that state may be outdated.
	 * A client that has just connected already has the current state, and an outdated
	 * state would overwrite it.
	 */
	private String serializeChanges(List<MemberUri> uris, @Nullable NodeDiagnostics changedDiagnostics) {
		List<Member> members = new ArrayList<>();
		List<MemberUri> removed = new ArrayList<>();
		for (MemberUri uri : uris) {
			this.membership.member(uri).ifPresentOrElse(members::add, () -> removed.add(uri));
		}
		long lastPublishedId = this.lastChangeId;
		List<MembershipChange> changes = this.history.changes((change) -> change.id() > lastPublishedId);
		if (!changes.isEmpty()) {
			this.lastChangeId = changes.getLast().id();
		}
		return this.serializer.serialize(this.membership.myself().uri(), this.clock.instant(), members,
				NodeState.membersWithOtherKey(this.membership), removed, changes, changedDiagnostics);
	}

	/**
	 * Publishes the full state. This is needed after this node has left the cluster,
	 * because leaving clears the member list without an event for each member.
	 */
	private void publishFullState() {
		synchronized (this.monitor) {
			this.frames.append(frame("", "state", this.frames.lastNumber() + 1, state()));
		}
		this.clients.forEach(DashboardClient::writePending);
	}

	private void publishReachability() {
		if (this.clients.isEmpty()) {
			return;
		}
		Map<MemberUri, Member> members = this.membership.members();
		Set<MemberUri> withOtherKey = NodeState.membersWithOtherKey(this.membership);
		synchronized (this.monitor) {
			this.reachability.keySet().retainAll(members.keySet());
			members.forEach((uri, member) -> {
				Reachability now = new Reachability(member.roundTripTime(), member.via(), withOtherKey.contains(uri));
				if (!now.equals(Objects.requireNonNullElse(this.reachability.put(uri, now), Reachability.NONE))) {
					this.changedMembers.add(uri);
				}
			});
		}
		publishChanges();
	}

	/**
	 * Sends an SSE keep-alive event, which lets both the server and the browser detect a
	 * dead connection. Also disconnects clients that have stopped reading.
	 */
	private void sendHeartbeat() {
		if (this.clients.isEmpty()) {
			return;
		}
		this.frames.append(HEARTBEAT_FRAME);
		this.clients.forEach(DashboardClient::writePending);
		this.clients.forEach((client) -> client.closeIfStalled(STALL_TIMEOUT));
	}

	private byte[] frame(String fields, String event, long number, String data) {
		String frame = fields + "id: " + this.eventIdPrefix + '-' + number + "\nevent: " + event + "\ndata: " + data
				+ "\n\n";
		return frame.getBytes(StandardCharsets.US_ASCII);
	}

	// Lifecycle

	@Override
	public void start() {
		synchronized (this.monitor) {
			if (this.executor != null) {
				return;
			}
			ResilientExecutor started = new ResilientExecutor(Threads.factory("membership-dashboard"));
			this.executor = started;
			this.eventIdPrefix = UUID.randomUUID().toString().substring(0, 8);
			started.repeat(REACHABILITY_POLL_INTERVAL, () -> runAndLogFailure(this::publishReachability));
			started.repeat(HEARTBEAT_INTERVAL, () -> runAndLogFailure(this::sendHeartbeat));
			started.execute(() -> runAndLogFailure(this::publishChanges));
		}
	}

	void runAndLogFailure(Runnable task) {
		try {
			task.run();
		}
		catch (RuntimeException ex) {
			this.failureWarnings.of(ex)
				.warn("This instance failed to send an update to open membership dashboards. The dashboards may"
						+ " show outdated data. If a dashboard stays outdated, reload its page.", ex);
		}
	}

	/**
	 * Publishes pending changes and closes all clients, so that a graceful shutdown does
	 * not wait for them.
	 */
	@Override
	public void stop() {
		ResilientExecutor stopped;
		synchronized (this.monitor) {
			stopped = this.executor;
			this.executor = null;
		}
		if (stopped == null) {
			return;
		}
		stopped.shutdownNow();
		runAndLogFailure(this::publishChanges);
		this.frames.append(END_FRAME);
		this.clients.forEach(DashboardClient::flushAndClose);
		try {
			stopped.awaitTermination(1, TimeUnit.SECONDS);
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
		}
	}

	@Override
	public boolean isRunning() {
		synchronized (this.monitor) {
			return this.executor != null;
		}
	}

	@Override
	public int getPhase() {
		return PHASE;
	}

	/**
	 * A member's round-trip time, the member that relays its probes if any, and whether
	 * it has another key.
	 */
	private record Reachability(@Nullable Duration roundTripTime, @Nullable MemberUri via, boolean hasOtherKey) {

		static final Reachability NONE = new Reachability(null, null, false);

	}

}

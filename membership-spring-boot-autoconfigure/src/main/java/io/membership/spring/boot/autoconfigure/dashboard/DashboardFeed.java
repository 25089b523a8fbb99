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
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import io.membership.MembershipListener;
import io.membership.spring.boot.autoconfigure.internal.ContextTimer;
import io.membership.spring.boot.history.MembershipChange;
import io.membership.spring.boot.history.MembershipHistory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;

/**
 * Streams membership changes to dashboard clients as server-sent events. The listener
 * only records which members changed, and a dedicated thread publishes their current
 * state in batches. Writes never block, so a slow client cannot delay other clients or
 * the node's listeners.
 */
final class DashboardFeed implements MembershipListener, SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(DashboardFeed.class);

	/**
	 * Stops the feed after the node has left the cluster and before the web server's
	 * graceful shutdown waits for open requests.
	 */
	static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 768;

	/** Changes within this window are batched into one frame. */
	private static final Duration BATCH = Duration.ofMillis(100);

	/**
	 * How often round-trip times and routes are polled. They change without a membership
	 * event.
	 */
	private static final Duration ANSWERS = Duration.ofSeconds(5);

	/**
	 * The delay between this node's leave and the publication of the full state. If the
	 * node left because of a shutdown, the feed stops first and clients keep the last
	 * member list.
	 */
	private static final Duration FAREWELL = Duration.ofSeconds(3);

	private static final Duration HEARTBEAT = Duration.ofSeconds(10);

	/** How long a client may leave frames unread before it is disconnected. */
	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private static final byte[] BEAT = "event: beat\ndata: {}\n\n".getBytes(StandardCharsets.US_ASCII);

	/** The SSE field that sets the browser's reconnection delay, in milliseconds. */
	private static final String RETRY = "retry: 2000\n";

	private static final byte[] END = "event: end\ndata: {}\n\n".getBytes(StandardCharsets.US_ASCII);

	private final Membership membership;

	private final MembershipHistory history;

	private final DashboardView view;

	private final int maxClients;

	private final FrameLog log;

	private final Clock clock = Clock.systemUTC();

	/**
	 * A random prefix of event IDs, renewed at each start, so that a client cannot resume
	 * with an ID from another process or an earlier run.
	 */
	private volatile String epoch = "";

	private final Set<DashboardClient> clients = ConcurrentHashMap.newKeySet();

	private final Object monitor = new Object();

	private final Set<MemberUri> changed = new LinkedHashSet<>();

	private final Map<MemberUri, Answers> answers = new HashMap<>();

	private long lastChangeId;

	private @Nullable Outlook outlook;

	private @Nullable ScheduledExecutorService executor;

	DashboardFeed(Membership membership, MembershipHistory history, MembershipDashboardProperties properties,
			FrameLog log) {
		this.membership = membership;
		this.history = history;
		this.view = new DashboardView(properties.getZoneKey());
		this.maxClients = properties.getMaxClients();
		this.log = log;
		membership.subscribe(this);
	}

	/**
	 * Returns {@code true}, so that slow application listeners cannot delay the
	 * dashboard.
	 */
	@Override
	public boolean isPrompt() {
		return true;
	}

	@Override
	public void onEvent(MembershipEvent event) {
		this.view.note(event, this.clock.instant());
		synchronized (this.monitor) {
			if (this.changed.isEmpty() && this.executor != null) {
				Future<?> unused = this.executor.schedule(() -> guarded(this::tellChanges), BATCH.toMillis(),
						TimeUnit.MILLISECONDS);
			}
			this.changed.add(event.member().uri());
			if (this.executor != null && hasLeft(event.member())) {
				Future<?> unused = this.executor.schedule(() -> guarded(this::tellAll), FAREWELL.toMillis(),
						TimeUnit.MILLISECONDS);
			}
		}
	}

	private boolean hasLeft(Member member) {
		return member.status() == MemberStatus.LEFT && member.uri().equals(this.membership.myself().uri());
	}

	// Clients

	/**
	 * Returns whether new clients are rejected, because the limit is reached or the feed
	 * is stopped.
	 */
	boolean isFull() {
		synchronized (this.monitor) {
			return this.executor == null || this.clients.size() >= this.maxClients;
		}
	}

	/**
	 * Registers a new client.
	 * @param lastEventId the ID of the last frame that the client received, if any
	 * @param opener creates the client from its cursor
	 * @return the client, or empty if the limit is reached or the feed is stopped
	 */
	<C extends DashboardClient> Optional<C> open(@Nullable String lastEventId, Function<Cursor, C> opener) {
		synchronized (this.monitor) {
			if (isFull()) {
				return Optional.empty();
			}
			C client = opener.apply(cursor(lastEventId));
			this.clients.add(client);
			return Optional.of(client);
		}
	}

	private Cursor cursor(@Nullable String lastEventId) {
		long number = number(lastEventId);
		if (number >= 0 && this.log.isKnown(number)) {
			return new Cursor(this.log, number, (RETRY + '\n').getBytes(StandardCharsets.US_ASCII));
		}
		long last = this.log.lastNumber();
		// The new client gets a newer outlook than the others, so force the next frame to
		// include one
		this.outlook = null;
		return new Cursor(this.log, last, frame(RETRY, "state", last, state()));
	}

	/**
	 * Returns the frame number in an event ID, or -1 if this feed did not issue the ID.
	 */
	private long number(@Nullable String eventId) {
		if (eventId == null || !eventId.startsWith(this.epoch + "-")) {
			return -1;
		}
		try {
			return Long.parseLong(eventId.substring(this.epoch.length() + 1));
		}
		catch (NumberFormatException ex) {
			return -1;
		}
	}

	void closed(DashboardClient client) {
		this.clients.remove(client);
	}

	int clientCount() {
		return this.clients.size();
	}

	/** Returns the full current state as JSON. */
	String state() {
		return this.view.describe(this.membership.myself().uri(), this.clock.instant(),
				this.membership.members().values(), null, this.history.changes(), Outlook.of(this.membership));
	}

	// Publishing

	private void tellChanges() {
		synchronized (this.monitor) {
			List<MemberUri> uris = List.copyOf(this.changed);
			this.changed.clear();
			Outlook now = Outlook.of(this.membership);
			Outlook news = now.equals(this.outlook) ? null : now;
			this.outlook = now;
			if (!uris.isEmpty() || news != null) {
				this.log.append(frame("", "change", this.log.lastNumber() + 1, change(uris, news)));
			}
		}
		this.clients.forEach(DashboardClient::wakeUp);
	}

	/**
	 * Serializes the current state of the given members. Their state at the time of the
	 * event could overwrite newer data on a client that has just connected.
	 */
	private String change(List<MemberUri> uris, @Nullable Outlook news) {
		List<Member> members = new ArrayList<>();
		List<MemberUri> removed = new ArrayList<>();
		for (MemberUri uri : uris) {
			this.membership.member(uri).ifPresentOrElse(members::add, () -> removed.add(uri));
		}
		long known = this.lastChangeId;
		List<MembershipChange> changes = this.history.changes((change) -> change.id() > known);
		if (!changes.isEmpty()) {
			this.lastChangeId = changes.get(changes.size() - 1).id();
		}
		return this.view.describe(this.membership.myself().uri(), this.clock.instant(), members, removed, changes,
				news);
	}

	/**
	 * Publishes the full state. When this node leaves, its member list is cleared without
	 * an event for each member.
	 */
	private void tellAll() {
		synchronized (this.monitor) {
			this.log.append(frame("", "state", this.log.lastNumber() + 1, state()));
		}
		this.clients.forEach(DashboardClient::wakeUp);
	}

	private void tellAnswers() {
		if (this.clients.isEmpty()) {
			return;
		}
		Map<MemberUri, Member> members = this.membership.members();
		synchronized (this.monitor) {
			this.answers.keySet().retainAll(members.keySet());
			members.forEach((uri, member) -> {
				Answers now = new Answers(member.roundTripTime(), member.via());
				if (!now.equals(Objects.requireNonNullElse(this.answers.put(uri, now), Answers.NONE))) {
					this.changed.add(uri);
				}
			});
		}
		tellChanges();
	}

	/**
	 * Sends a heartbeat, which lets both the server and the browser detect a dead
	 * connection, and disconnects stalled clients.
	 */
	private void beat() {
		if (this.clients.isEmpty()) {
			return;
		}
		this.log.append(BEAT);
		this.clients.forEach(DashboardClient::wakeUp);
		this.clients.forEach((client) -> client.endIfStuck(PATIENCE));
	}

	private byte[] frame(String fields, String event, long number, String data) {
		String frame = fields + "id: " + this.epoch + '-' + number + "\nevent: " + event + "\ndata: " + data + "\n\n";
		return frame.getBytes(StandardCharsets.US_ASCII);
	}

	// Lifecycle

	@Override
	public void start() {
		synchronized (this.monitor) {
			if (this.executor != null) {
				return;
			}
			ScheduledExecutorService started = Executors
				.newSingleThreadScheduledExecutor((task) -> ContextTimer.daemon(task, "membership-dashboard"));
			this.executor = started;
			this.epoch = UUID.randomUUID().toString().substring(0, 8);
			every(started, ANSWERS, this::tellAnswers);
			every(started, HEARTBEAT, this::beat);
			started.execute(() -> guarded(this::tellChanges));
		}
	}

	private static void every(ScheduledExecutorService executor, Duration period, Runnable task) {
		Future<?> unused = executor.scheduleWithFixedDelay(() -> guarded(task), period.toMillis(), period.toMillis(),
				TimeUnit.MILLISECONDS);
	}

	private static void guarded(Runnable task) {
		try {
			task.run();
		}
		catch (RuntimeException ex) {
			logger.warn("Failed to publish an update to dashboard clients", ex);
		}
	}

	/**
	 * Publishes pending changes and closes all clients, so that a graceful shutdown does
	 * not wait for them.
	 */
	@Override
	public void stop() {
		ScheduledExecutorService stopped;
		synchronized (this.monitor) {
			stopped = this.executor;
			this.executor = null;
		}
		if (stopped == null) {
			return;
		}
		stopped.shutdownNow();
		guarded(this::tellChanges);
		this.log.append(END);
		this.clients.forEach(DashboardClient::end);
		try {
			stopped.awaitTermination(1, TimeUnit.SECONDS);
		}
		catch (InterruptedException ex) {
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
	 * A member's round-trip time and, if the member is only indirectly reachable, the
	 * member that relays the probes.
	 */
	private record Answers(@Nullable Duration roundTripTime, @Nullable MemberUri via) {

		static final Answers NONE = new Answers(null, null);

	}

}

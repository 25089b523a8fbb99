package io.membership.spring.boot.autoconfigure.bus;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

import io.membership.EventRejectedException;
import io.membership.Member;
import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.PublishedEvent;
import io.membership.spring.boot.autoconfigure.internal.MeshReceiver;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;

/**
 * Coordinates a rolling refresh: asks the other members to refresh one at a time and
 * stops at the first failure. The calling thread blocks until the refresh ends, so it
 * learns the outcome.
 * <p>
 * Members advertise support for rolling refresh in their payload. Requests and results
 * are published events, which are broadcast and can be lost. A request therefore names
 * its target member, a result names its refresh, and the coordinator repeats the request
 * until it gets a result. Thread-safe.
 */
final class Turns extends MeshReceiver {

	/**
	 * Key of the payload entry, which lists the format version and the bus's event name.
	 */
	static final String PAYLOAD_KEY = "bus-turns";

	/**
	 * Name of the request event, which contains the target member's URI and the JSON of
	 * the refresh event.
	 */
	static final String TURN = "membership.bus-turn";

	/**
	 * Name of the result event, which contains the refresh ID and the reason for the
	 * failure, or an empty string for success.
	 */
	static final String TAKEN = "membership.bus-turn-taken";

	private static final Long VERSION = 1L;

	private static final Logger logger = LoggerFactory.getLogger(Turns.class);

	private static final Duration REPEAT = Duration.ofSeconds(1);

	private final BusMesh mesh;

	private final Duration timeout;

	private final List<Object> takingPart;

	private volatile @Nullable OpenTurn open;

	Turns(BusMesh mesh, Duration timeout) {
		super("membership-bus-turns", mesh.node(), mesh.tracing());
		if (timeout.toSeconds() < 1 || timeout.compareTo(Duration.ofDays(1)) > 0) {
			throw new InvalidMembershipPropertyException(MembershipBusProperties.PREFIX + ".turn-timeout", timeout,
					"It must be between one second and one day.", "Add a unit, as in 60s, or remove the property.");
		}
		this.mesh = mesh;
		this.timeout = timeout;
		this.takingPart = List.of(VERSION, mesh.eventName());
		mesh.node().setPayload(PAYLOAD_KEY, this.takingPart);
	}

	/**
	 * Runs a rolling refresh. First refreshes each participating member, including
	 * members that join in the meantime. Then broadcasts the event for the members that
	 * do not participate.
	 * @param id the ID of the refresh event
	 * @param json the serialized refresh event
	 * @throws MeshBusBridge.RefusedException if a member fails to refresh
	 */
	synchronized void give(String id, String json) {
		Set<MemberUri> done = new HashSet<>();
		for (MemberUri next = next(done); next != null; next = next(done)) {
			String failure = ask(new OpenTurn(next, id, new ArrayBlockingQueue<>(1)), json);
			if (!failure.isEmpty()) {
				throw new MeshBusBridge.RefusedException("The rolling refresh stopped at " + next + ": " + failure
						+ ". Other members refreshed so far: " + done.size() + ".", null);
			}
			done.add(next);
		}
		logger.info("Rolling refresh completed: members={}", done.size());
		tellTheRest(json);
	}

	/**
	 * Broadcasts the refresh event. Retries are needed because the preceding requests may
	 * have exhausted the event rate limit.
	 */
	private void tellTheRest(String json) {
		RetryPolicy patiently = RetryPolicy.builder()
			.includes(EventRejectedException.class)
			.delay(REPEAT)
			.maxRetries(this.timeout.dividedBy(REPEAT))
			.build();
		new RetryTemplate(patiently).invoke(() -> this.mesh.publish(this.mesh.eventName(), json));
	}

	/**
	 * Returns the next member to refresh. The order is fixed, so a repeated refresh stops
	 * at the same failing member and does not break another one.
	 */
	private @Nullable MemberUri next(Set<MemberUri> done) {
		MemberUri self = this.mesh.node().myself().uri();
		return this.mesh.node()
			.members()
			.values()
			.stream()
			.filter((member) -> lives(member) && this.takingPart.equals(member.payload().get(PAYLOAD_KEY)))
			.map(Member::uri)
			.filter((uri) -> !uri.equals(self) && !done.contains(uri))
			.min(Comparator.naturalOrder())
			.orElse(null);
	}

	private String ask(OpenTurn turn, String json) {
		this.open = turn;
		try {
			for (long i = 0; i < this.timeout.dividedBy(REPEAT); i++) {
				say(this.mesh, TURN, turn.member().toString(), json);
				String answer = turn.answer().poll(REPEAT.toMillis(), TimeUnit.MILLISECONDS);
				if (answer != null) {
					return answer;
				}
				if (this.mesh.node().member(turn.member()).filter(Turns::lives).isEmpty()) {
					return "the member left or was declared dead";
				}
			}
			return "no response within " + this.timeout.toSeconds() + " s ('" + MembershipBusProperties.PREFIX
					+ ".turn-timeout')";
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return "the call was interrupted";
		}
		finally {
			this.open = null;
		}
	}

	/**
	 * Publishes a request or a result. If the rate limit rejects it, the next repeated
	 * request makes up for the loss.
	 */
	static void say(BusMesh mesh, String name, String subject, String text) {
		try {
			mesh.publish(name, List.of(subject, text));
		}
		catch (EventRejectedException ex) {
			logger.debug("A rolling refresh message was rejected and will be sent again", ex);
		}
	}

	private static boolean lives(Member member) {
		return member.status() == MemberStatus.ALIVE || member.status() == MemberStatus.SUSPECT;
	}

	@Override
	protected boolean accepts(PublishedEvent event) {
		return this.open != null && event.name().equals(TAKEN);
	}

	@Override
	protected void receive(PublishedEvent event) {
		OpenTurn turn = this.open;
		if (turn != null && event.origin().equals(turn.member()) && event.value() instanceof List<?> said
				&& said.size() == 2 && turn.id().equals(said.get(0)) && said.get(1) instanceof String failure) {
			turn.answer().offer(failure);
		}
	}

	/**
	 * A request that awaits its result: the target member, the refresh ID and the queue
	 * that receives the result.
	 */
	private record OpenTurn(MemberUri member, String id, BlockingQueue<String> answer) {
	}

}

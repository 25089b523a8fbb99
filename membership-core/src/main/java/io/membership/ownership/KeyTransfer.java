package io.membership.ownership;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.packet.Rumor;
import io.membership.swim.SwimProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Moves single keys of a job while other keys still delay the handover. The next owner
 * asks the participants that may use the key. The package's documentation has the rules.
 * Any thread may call the public methods, which do not block. All others run on the
 * protocol thread, except for {@link #hasReceived}.
 */
public final class KeyTransfer {

	private static final int QUESTION_BYTES = 2 * Long.BYTES + Integer.BYTES;

	private static final byte[] REFUSAL = new byte[0];

	/** The keys that this node may use ahead of its weight. */
	private final Set<String> received = ConcurrentHashMap.newKeySet(0);

	/** For each key that is asked for, the participants that have yet to release it. */
	private final Map<String, Deque<OwnerCandidate>> inquiries = new HashMap<>(0);

	private final OwnershipRegistry registry;

	private final RendezvousOwnership job;

	private int digest;

	KeyTransfer(OwnershipRegistry registry, RendezvousOwnership job) {
		this.registry = registry;
		this.job = job;
	}

	/** Returns whether a key is this node's own, or will be again after its claim. */
	public boolean stays(String key) {
		return this.job.stays(key);
	}

	/**
	 * Returns whether the other members still attribute keys to this node that it gives
	 * up.
	 */
	public boolean isReleasing() {
		return this.job.handover().wantedWeight() < this.job.handover().announcedWeight();
	}

	/** Returns whether this node claims or releases keys. */
	public boolean isMoving() {
		return this.job.handover().usedWeight() != this.job.handover().announcedWeight();
	}

	/** Asks for a key. If the others release it, {@code isMine} becomes {@code true}. */
	public void request(String key, Messenger messenger) {
		this.registry.submit((swim) -> {
			clearIfParticipantsChanged();
			Deque<OwnerCandidate> users = possibleUsers(key);
			if (!users.isEmpty() && !hasReceived(key) && this.inquiries.putIfAbsent(key, users) == null) {
				askFirst(swim, key, users, messenger);
			}
		});
	}

	/**
	 * Returns those that may use the key, the highest score first, unless it is futile.
	 */
	private Deque<OwnerCandidate> possibleUsers(String key) {
		Handover handover = this.job.handover();
		Claim claim = handover.claim();
		if (handover.wantedWeight() == 0 || isReleasing()
				|| (isMoving() && (claim == null || claim.isDelayed(this.registry.nanoTime())))) {
			return new ArrayDeque<>(0);
		}
		long used = this.job.ownScore(key, handover.usedWeight());
		long wanted = this.job.ownScore(key, handover.wantedWeight());
		return Stream.of(this.registry.candidates())
			.filter((other) -> !this.registry.isLocal(other) && this.job.outranks(other, key, used))
			.filter((other) -> claim == null || !claim.isConfirmedBy(other.uri())
					|| this.job.outranks(other, key, wanted))
			.sorted((one, other) -> Long.compareUnsigned(this.job.score(other, key), this.job.score(one, key)))
			.collect(Collectors.toCollection(ArrayDeque::new));
	}

	private void askFirst(SwimProtocol swim, String key, Deque<OwnerCandidate> users, Messenger messenger) {
		Rumor own = Objects.requireNonNull(swim.stateOf(this.registry.self()));
		ByteBuffer question = ByteBuffer.allocate(QUESTION_BYTES);
		question.putLong(own.bootId()).putLong(own.incarnation()).putInt(this.digest);
		messenger.ask(users.getFirst().uri(), key, question.array(),
				(answer) -> this.registry.submit((current) -> onAnswer(current, key, users, answer, messenger)));
	}

	private void onAnswer(SwimProtocol swim, String key, Deque<OwnerCandidate> users, byte[] answer,
			Messenger messenger) {
		clearIfParticipantsChanged();
		if (!this.inquiries.remove(key, users) || answer.length != 1) {
			return;
		}
		// The claim of an owner has made those with a lower score release the key
		OwnerCandidate asked = users.removeFirst();
		long used = this.job.score(asked.hash(), Math.min(answer[0], asked.weights().weight(this.job.id())), key);
		users.removeIf((other) -> !this.job.outranks(other, key, used));
		if (users.isEmpty()) {
			this.received.add(key);
		}
		else {
			this.inquiries.put(key, users);
			askFirst(swim, key, users, messenger);
		}
	}

	/** Answers another member's question, unless this node has stopped. */
	public void answer(MemberUri asker, String key, byte[] question, Consumer<byte[]> reply) {
		this.registry.submit((swim) -> reply
			.accept((agrees(swim.stateOf(asker), question) && tryRelease(this.registry.candidate(asker), key))
					? new byte[] { (byte) this.job.handover().usedWeight() } : REFUSAL));
	}

	/** Returns whether this node lists the asker's process, and the same participants. */
	private boolean agrees(@Nullable Rumor asker, byte[] question) {
		ByteBuffer fields = ByteBuffer.wrap(question);
		return asker != null && !asker.isGone() && question.length == QUESTION_BYTES
				&& fields.getLong() == asker.bootId() && fields.getLong() <= asker.incarnation()
				&& fields.getInt() == this.registry.digest(this.job.id());
	}

	private boolean tryRelease(@Nullable OwnerCandidate asker, String key) {
		Handover handover = this.job.handover();
		this.job.notifyIfOwnersChanged();
		if (asker == null || !this.job.outranks(asker, key, this.job.ownScore(key, handover.wantedWeight()))
				|| !handover.isEstablished() || !this.registry.isReliable() || hasReceived(key)
				|| this.job.listeners().areBusy() || this.job.holds().isHeld(key)) {
			return false;
		}
		// An answer that is on its way must not give this node the key too
		this.inquiries.remove(key);
		handover.forfeitSurplus();
		return true;
	}

	boolean hasReceived(String key) {
		return this.received.contains(key);
	}

	void clearIfParticipantsChanged() {
		int current = this.registry.digest(this.job.id());
		if (current != this.digest) {
			this.digest = current;
			clear();
		}
	}

	/** Gives up the received keys, and ignores the answers that are on their way. */
	void clear() {
		this.inquiries.clear();
		if (!this.received.isEmpty()) {
			this.received.clear();
			this.job.forceNotification();
		}
	}

	/** Carries a question to another member's {@link KeyTransfer#answer}. */
	@FunctionalInterface
	public interface Messenger {

		/**
		 * Must not block.
		 * @param onAnswer gets the answer, or an empty one after a failure
		 */
		void ask(MemberUri member, String key, byte[] question, Consumer<byte[]> onAnswer);

	}

}

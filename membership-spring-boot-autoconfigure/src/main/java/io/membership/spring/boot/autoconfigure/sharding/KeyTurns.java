package io.membership.spring.boot.autoconfigure.sharding;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * The calls of one job that wait on their owner. A key's <em>turn</em> is the exclusive
 * right to load, use, save or drop its state. Thread-safe.
 */
final class KeyTurns {

	private final KeyQueues<ReceivedCalls> queues = new KeyQueues<>();

	private final Map<String, Turn> turns = new HashMap<>();

	private final Consumer<String> starter;

	/**
	 * @param starter gets the turn of a key whose calls wait, and must not block
	 */
	KeyTurns(Consumer<String> starter) {
		this.starter = starter;
	}

	/** Returns {@code false} if the calls do not fit. */
	boolean add(ReceivedCalls calls) {
		boolean hasTurn;
		synchronized (this) {
			if (!this.queues.add(calls)) {
				return false;
			}
			hasTurn = this.turns.putIfAbsent(calls.key(), new Turn()) == null;
		}
		if (hasTurn) {
			this.starter.accept(calls.key());
		}
		return true;
	}

	/** Removes the next calls of a key whose turn the caller has. */
	synchronized @Nullable ReceivedCalls poll(String key) {
		SequencedCollection<ReceivedCalls> queue = this.queues.of(key);
		if (queue.isEmpty()) {
			return null;
		}
		ReceivedCalls first = queue.getFirst();
		this.queues.remove(first);
		return first;
	}

	/** Takes a key's turn for a save, or else leaves the save to the turn's holder. */
	synchronized boolean takeOrDelegate(String key) {
		Turn current = this.turns.putIfAbsent(key, new Turn());
		if (current != null) {
			current.owesSave = true;
		}
		return current == null;
	}

	/** Ends a turn, or returns {@code false} if its holder must first do a save. */
	boolean tryEnd(String key) {
		synchronized (this) {
			Turn turn = Objects.requireNonNull(this.turns.get(key));
			if (turn.owesSave) {
				turn.owesSave = false;
				return false;
			}
			if (this.queues.of(key).isEmpty()) {
				this.turns.remove(key);
				return true;
			}
		}
		this.starter.accept(key);
		return true;
	}

	private static final class Turn {

		private boolean owesSave;

	}

}

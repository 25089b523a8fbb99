package io.membership.spring.boot.sharding;

import java.util.function.BiFunction;

import io.membership.Ownership;
import org.jspecify.annotations.Nullable;

/**
 * A job with a state for each key. Loading, saving and the handlers of one key never
 * overlap, whereas different keys run in parallel. Thread-safe.
 *
 * @param <S> the type of a key's state
 * @see ClusterShards
 */
public interface ShardedJob<S> {

	/**
	 * Adds an operation that may change the state, so that each call causes a save.
	 * Requests and replies are copied as JSON, even if the caller owns the key. A handler
	 * must not wait for a call of its own key.
	 * @param <Q> the type of the request
	 * @param <R> the type of the reply
	 * @param operation the name, which all instances share
	 * @param requestType the type of the request, or {@code Void.class}
	 * @param replyType the type of the reply, or {@code Void.class}
	 * @param handler gets the key's state and the request. If it throws, the call fails
	 * with a {@link HandlerException}, and the state is saved as the handler has left it.
	 * @return the operation, with which any instance calls the handler
	 * @throws IllegalStateException if an operation of this name exists
	 * @throws IllegalArgumentException if a type is generic, and not a map
	 */
	<Q, R> ShardedOperation<Q, R> handle(String operation, Class<Q> requestType, Class<R> replyType,
			BiFunction<? super S, ? super Q, ? extends @Nullable R> handler);

	/**
	 * Like {@link #handle}, for an operation that causes no save. In a write-through job,
	 * its reply never shows an unsaved change.
	 * @param <Q> the type of the request
	 * @param <R> the type of the reply
	 * @param operation the name, which all instances share
	 * @param requestType the type of the request, or {@code Void.class}
	 * @param replyType the type of the reply, or {@code Void.class}
	 * @param handler gets the key's state and the request, and must not change what the
	 * job saves
	 * @return the operation, with which any instance calls the handler
	 * @throws IllegalStateException if an operation of this name exists
	 * @throws IllegalArgumentException if a type is generic, and not a map
	 */
	<Q, R> ShardedOperation<Q, R> handleRead(String operation, Class<Q> requestType, Class<R> replyType,
			BiFunction<? super S, ? super Q, ? extends @Nullable R> handler);

	/**
	 * Drops this instance's state of a key without saving it, so that the next call loads
	 * it again. A handler calls this when the database shows that its state is outdated.
	 * In a write-through job, other calls whose changes still wait for their save then
	 * fail.
	 * @param key the key, which need not be loaded
	 */
	void discard(String key);

	/**
	 * Returns the assignment of this job's keys to instances.
	 * @return the ownership with this job's name
	 */
	Ownership ownership();

}

package io.membership.benchmark;

import java.util.concurrent.CompletableFuture;

/**
 * The members of one {@link CounterProduct} in this JVM, with a counter per key. An
 * implementation has a constructor that takes a {@link CounterSetup}. The parameter
 * {@code member} is the index of a member in this JVM.
 */
interface KeyedCounters {

	/** Adds to a counter on the owner of its key, and returns the new value. */
	CompletableFuture<Long> add(int member, String key, Addition addition);

	/** Does the same as {@link #add} with the product's blocking API. */
	default long addAndWait(int member, String key, Addition addition) {
		return add(member, key, addition).join();
	}

	boolean isOwner(int member, String key);

	/** Returns whether the cluster has this many members, and no key is moving. */
	boolean isSettled(int members);

	/** Returns the port through which the members of another JVM can join. */
	int seedPort();

}

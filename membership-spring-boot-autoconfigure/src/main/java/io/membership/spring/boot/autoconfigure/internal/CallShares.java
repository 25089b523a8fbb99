package io.membership.spring.boot.autoconfigure.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * Tells people how this application divides its calls.
 */
public interface CallShares {

	/**
	 * Tells whether the application has asked for a policy.
	 * @return {@code false} if there will never be anything to tell
	 */
	boolean isOn();

	/**
	 * Returns the services that were called by the policy.
	 * @return their ids, sorted
	 */
	List<String> services();

	/**
	 * Tells who gets what now.
	 * @param service any text
	 * @return the instances; none unless it is one of the services
	 */
	CompletableFuture<List<Portion>> of(String service);

	/**
	 * What one instance gets.
	 *
	 * @param instance the URI of its member, or its address
	 * @param calls its part of the calls without a key, 0 to 1
	 * @param keys its part of the keys, if calls have any
	 * @param reason why, in words
	 */
	record Portion(String instance, double calls, @Nullable Double keys, String reason) {
	}

}

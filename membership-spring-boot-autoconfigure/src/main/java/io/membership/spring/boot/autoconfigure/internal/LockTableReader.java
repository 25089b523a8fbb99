package io.membership.spring.boot.autoconfigure.internal;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/** A component that describes locks and jobs from its last read of their tables. */
@FunctionalInterface
public interface LockTableReader {

	/**
	 * Returns since when the tables could not be read, or {@code null} if they can be
	 * read.
	 */
	@Nullable Instant outdatedSince();

}

package io.membership.spring.boot.autoconfigure.exclusive.internal.storage;

import org.springframework.core.NestedExceptionUtils;

/** Describes the failures of a database for the log and the health details. */
public final class DatabaseFailures {

	private DatabaseFailures() {
	}

	/** Describes a failure without the JDBC URL, which may contain a password. */
	public static String describe(Throwable failure) {
		return NestedExceptionUtils.getMostSpecificCause(failure).toString().replaceAll("jdbc:\\S+", "jdbc:...");
	}

}

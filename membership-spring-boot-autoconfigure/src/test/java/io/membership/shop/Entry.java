package io.membership.shop;

import java.util.Optional;

/**
 * One line of the ledger: something that an instance has done or received.
 *
 * @param kind what has happened
 * @param subject the number of the call, unless the kind names another subject
 * @param detail further text on one line, which may be empty
 */
public record Entry(Kind kind, String subject, String detail) {

	private static final String PREFIX = "LEDGER ";

	Entry(Kind kind, Object subject) {
		this(kind, subject.toString(), "");
	}

	/** Returns the entry in a line of an instance's output, if there is one. */
	public static Optional<Entry> parse(String line) {
		if (!line.startsWith(PREFIX)) {
			return Optional.empty();
		}
		String[] parts = line.split(" ", 4);
		return Optional.of(new Entry(Kind.valueOf(parts[1]), parts[2], parts[3]));
	}

	/** Writes to the standard output, which the test reads even after a kill. */
	void print() {
		System.out.println(PREFIX + this.kind + " " + this.subject + " " + this.detail.replace('\n', ' '));
	}

	/** The kinds of entries. */
	public enum Kind {

		/**
		 * The instance is ready. The subject is its HTTP address, and the detail its
		 * member URI.
		 */
		READY,

		/** The caller has begun a call. */
		CALLED,

		/** The load balancer has chosen the HTTP address in the detail. */
		ROUTED,

		/** The call has succeeded. */
		SUCCEEDED,

		/** The call has failed, for the reason in the detail. */
		FAILED,

		/** A member has not answered. The detail has its URI and the reason. */
		UNANSWERED,

		/** The instance has ended its work on the call after the drain delay. */
		FINISHED_LATE,

		/** The instance has evicted the call's cache entry. */
		EVICTION,

		/** The instance has received the call's cluster event. */
		EVENT,

		/** The instance has received the call's message. */
		MESSAGE,

		/** The instance's environment has the revision in the subject. */
		REVISION_SET,

		/** A refresh has created a bean with the revision in the subject. */
		REVISION_APPLIED

	}

}

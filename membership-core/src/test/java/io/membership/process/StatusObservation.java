package io.membership.process;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipEvent;
import org.jspecify.annotations.Nullable;

/**
 * A status that one node reported for a member, sent between processes as a line of text.
 * All processes run on one machine, so their timestamps are comparable.
 *
 * @param micros the time in microseconds since the epoch
 * @param observer the reporting node
 * @param subject the member
 * @param status the reported status
 */
public record StatusObservation(long micros, MemberUri observer, MemberUri subject, MemberStatus status) {

	/** The prefix that distinguishes these lines from log output. */
	private static final String MARK = "@";

	/** Prints a line for each future membership event of the node. */
	public static void print(Membership node) {
		node.subscribe((event) -> ParentProcessIo.write(of(node.myself().uri(), event)));
	}

	/** Creates an observation from an event, with the current time. */
	public static StatusObservation of(MemberUri observer, MembershipEvent event) {
		return new StatusObservation(now(), observer, event.member().uri(), event.member().status());
	}

	/** Returns the time in microseconds since the epoch. */
	public static long now() {
		return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
	}

	/** Parses a line, or returns {@code null} if the line is not an observation. */
	public static @Nullable StatusObservation parse(String line) {
		String[] words = line.split(" ", -1);
		return (words.length == 5 && words[0].equals(MARK)) ? new StatusObservation(Long.parseLong(words[1]),
				MemberUri.parse(words[2]), MemberUri.parse(words[3]), MemberStatus.valueOf(words[4])) : null;
	}

	@Override
	public String toString() {
		return String.join(" ", MARK, String.valueOf(this.micros), this.observer.toString(), this.subject.toString(),
				this.status.name());
	}

}

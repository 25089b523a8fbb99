package io.membership.spring.boot.exclusive;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * How some exclusive work stands, as this process last read it from the database.
 *
 * @param work its name
 * @param holder the URI of the process that holds it, or {@code null}
 * @param epoch the last epoch, or 0
 * @param since when that began, by the clock of the database
 * @param reason why it began: the work was {@code new} or {@code released}, or its holder
 * was {@code refused}, {@code left}, {@code disconnected}, {@code restarted} or
 * {@code silent}
 * @param next the URI of the process that would take over, or {@code null}
 * @param waiting why that one does not have it, in words
 */
public record WorkStatus(String work, @Nullable String holder, long epoch, @Nullable Instant since,
		@Nullable String reason, @Nullable String next, String waiting) {

}

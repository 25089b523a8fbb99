package io.membership;

import java.time.Duration;

import org.jspecify.annotations.Nullable;

/**
 * An immutable application event that another member sent with
 * {@link Membership#publish}.
 *
 * @param name the name of the event
 * @param value the content of the event, with the same types as the values of
 * {@link Member#payload()}, or {@code null}
 * @param origin the member that published the event
 * @param age the time since publication, as estimated by the members that forwarded the
 * event
 */
public record PublishedEvent(String name, @Nullable Object value, MemberUri origin, Duration age) {

}

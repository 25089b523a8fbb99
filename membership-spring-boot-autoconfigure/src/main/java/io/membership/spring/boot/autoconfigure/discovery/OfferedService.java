package io.membership.spring.boot.autoconfigure.discovery;

import java.net.URI;
import java.time.Instant;

import io.membership.Member;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a member's service, for display. Immutable.
 *
 * @param name the service ID
 * @param version the application's version, or {@code null} if the member does not
 * publish it
 * @param zone the instance's zone, or {@code null} if the member does not publish it
 * @param runningSince the start time of the process according to the member's clock, or
 * {@code null} if the member does not publish it
 * @param application the URL of the application, or {@code null} if there is none
 * @param actuator the URL of the actuator, or {@code null} if there is none
 * @deprecated This internal helper was made public by mistake. It keeps working, but
 * applications should use a {@code DiscoveryClient}.
 */
@Deprecated
public record OfferedService(String name, @Nullable String version, @Nullable String zone,
		@Nullable Instant runningSince, @Nullable URI application, @Nullable URI actuator) {

	/**
	 * Reads the service description from a member's payload.
	 * @param member the member
	 * @return the service, or {@code null} if the description is missing or invalid
	 */
	public static @Nullable OfferedService of(Member member) {
		ServiceDescription service = ServiceDescription.of(member);
		return (service != null) ? new OfferedService(service.service(), service.version(), service.zone(),
				ServiceDescription.startTimeOf(member), service.application(member.uri()).link(),
				service.actuator(member.uri()).link()) : null;
	}

	/**
	 * Returns the ID of a member's service.
	 * @param member the member
	 * @return the service ID, or {@code null} if the description is missing or invalid
	 */
	public static @Nullable String nameOf(Member member) {
		return ServiceDescription.nameOf(member);
	}

}

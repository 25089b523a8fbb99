package io.membership.spring.boot.autoconfigure.discovery;

import java.net.URI;
import java.time.Instant;

import io.membership.Member;
import io.membership.spring.boot.autoconfigure.internal.service.ServiceDescription;
import org.jspecify.annotations.Nullable;

/**
 * The service that a member offers, for people who look at the mesh. Immutable.
 *
 * @param name the id of the service
 * @param version the version of the application, if it tells one
 * @param zone where the instance runs, if it tells that
 * @param runningSince when its process began, by its own clock, if it tells that
 * @param application where the application is found, if it can be called
 * @param actuator where its actuator is found, if it can be called
 * @deprecated a helper of this library that was not meant for programs, and keeps
 * working. Use a {@code DiscoveryClient}.
 */
@Deprecated
public record OfferedService(String name, @Nullable String version, @Nullable String zone,
		@Nullable Instant runningSince, @Nullable URI application, @Nullable URI actuator) {

	/**
	 * Reads what a member says about itself, which may be anything.
	 * @param member the member
	 * @return its service, or {@code null} if it offers none
	 */
	public static @Nullable OfferedService of(Member member) {
		ServiceDescription service = ServiceDescription.of(member);
		return (service != null) ? new OfferedService(service.service(), service.version(), service.zone(),
				ServiceDescription.startOf(member), service.application(member.uri()).link(),
				service.actuator(member.uri()).link()) : null;
	}

	/**
	 * Returns the name of the service that a member offers.
	 * @param member the member
	 * @return the name, or {@code null} if it offers none
	 */
	public static @Nullable String nameOf(Member member) {
		return ServiceDescription.nameOf(member);
	}

}

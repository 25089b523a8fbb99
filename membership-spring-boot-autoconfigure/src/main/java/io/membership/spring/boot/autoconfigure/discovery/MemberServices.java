package io.membership.spring.boot.autoconfigure.discovery;

import io.membership.Member;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.ServiceDescription;
import org.jspecify.annotations.Nullable;

/**
 * Reads the service that a member has registered. The calling application does not need
 * Spring Cloud. For example: <pre class="code">
 * &#64;EventListener
 * void log(MemberStatusChangedEvent event) {
 *     System.out.println(MemberServices.nameOf(event.member()) + " is " + event.status());
 * }
 * </pre>
 */
public final class MemberServices {

	private MemberServices() {
	}

	/**
	 * Returns the name of a member's service, also after the member has left or died.
	 * @param member the member, such as that of an event
	 * @return the service ID, or {@code null} if the member has registered no service
	 */
	public static @Nullable String nameOf(Member member) {
		return ServiceDescription.nameOf(member);
	}

}

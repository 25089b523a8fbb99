package io.membership.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

import io.membership.Member;
import io.membership.spring.boot.autoconfigure.internal.node.BootstrapMemberLookup;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Finds cluster members before the application context and its node exist. The lookup
 * does not join the cluster, so it does not appear in any member list.
 *
 * @deprecated this internal utility was public by mistake. It keeps working, but
 * applications should use {@code MembershipBuilder.find}.
 */
@Deprecated
public final class MeshLookup {

	private final BootstrapMemberLookup lookup;

	/**
	 * Creates a lookup.
	 * @param binder the binder for the application's properties
	 * @param handler the bind handler, which may decrypt property values
	 */
	public MeshLookup(Binder binder, BindHandler handler) {
		this.lookup = new BootstrapMemberLookup(binder, handler);
	}

	/**
	 * Returns whether a lookup can be made.
	 * @return whether membership is enabled and seeds are configured
	 */
	public boolean isPossible() {
		return this.lookup.isPossible();
	}

	/**
	 * Queries the seeds until a matching member is found.
	 * @param filter the filter for members
	 * @param timeout the maximum time to wait for a matching member
	 * @return the matching members that are known when the first match is found
	 */
	public List<Member> find(Predicate<Member> filter, Duration timeout) {
		return this.lookup.find(filter, timeout);
	}

}

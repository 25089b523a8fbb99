package io.membership.spring.boot.actuate.endpoint;

import java.util.List;
import java.util.Objects;

import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.Ownership;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/**
 * {@link Endpoint @Endpoint} to see who does a piece of work that members share.
 */
@Endpoint(id = "membershipownership", defaultAccess = Access.READ_ONLY)
public class MembershipOwnershipEndpoint {

	private final Membership membership;

	/**
	 * Creates an endpoint.
	 * @param membership the node
	 */
	public MembershipOwnershipEndpoint(Membership membership) {
		this.membership = membership;
	}

	/**
	 * Describes all work that this node knows by name.
	 * @return the work, sorted by name
	 */
	@ReadOperation
	public WorksDescriptor works() {
		return new WorksDescriptor(this.membership.workNames().stream().map(this::describe).toList());
	}

	private WorkDescriptor describe(String name) {
		List<MemberUri> members = this.membership.ownership(name).owners(Ownership.WHOLE, Integer.MAX_VALUE);
		return new WorkDescriptor(name, owner(name, null).owner(), members.stream().map(MemberUri::toString).toList());
	}

	/**
	 * Describes who owns a key of some work at this moment, as far as this node can tell.
	 * @param work the name of the work
	 * @param key the key, or {@code null} if the work is not divided
	 * @return the owner, if there is one
	 */
	@ReadOperation
	public OwnerDescriptor owner(@Selector String work, @Nullable String key) {
		return new OwnerDescriptor(work, key,
				this.membership.owner(work, Objects.requireNonNullElse(key, Ownership.WHOLE))
					.map(MemberUri::toString)
					.orElse(null));
	}

	/**
	 * Description of all work.
	 *
	 * @param works each kind of work
	 */
	public record WorksDescriptor(List<WorkDescriptor> works) implements OperationResponseBody {

	}

	/**
	 * Description of some work.
	 *
	 * @param work its name
	 * @param owner the URI of the member that owns it if it is not divided, if there is
	 * one
	 * @param members the URIs of those that take part, in the order in which they take
	 * over
	 */
	public record WorkDescriptor(String work, @Nullable String owner, List<String> members) {

	}

	/**
	 * Description of an owner.
	 *
	 * @param work the name of the work
	 * @param key the key, if one was asked for
	 * @param owner the URI of the member that owns it, if there is one
	 */
	public record OwnerDescriptor(String work, @Nullable String key,
			@Nullable String owner) implements OperationResponseBody {

	}

}

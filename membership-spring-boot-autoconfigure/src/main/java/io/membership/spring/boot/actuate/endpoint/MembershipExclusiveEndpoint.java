package io.membership.spring.boot.actuate.endpoint;

import java.util.List;

import io.membership.spring.boot.exclusive.ExclusiveWork;
import io.membership.spring.boot.exclusive.WorkStatus;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * {@link Endpoint @Endpoint} that tells who holds which {@link ExclusiveWork}.
 */
@Endpoint(id = "membershipexclusive", defaultAccess = Access.READ_ONLY)
public class MembershipExclusiveEndpoint {

	private final ExclusiveWork work;

	/**
	 * Creates the endpoint.
	 * @param work the work of the application
	 */
	public MembershipExclusiveEndpoint(ExclusiveWork work) {
		this.work = work;
	}

	/**
	 * Describes all work.
	 * @return the description
	 */
	@ReadOperation
	public ExclusiveWorkDescriptor works() {
		return new ExclusiveWorkDescriptor(this.work.status());
	}

	/**
	 * All exclusive work.
	 *
	 * @param works sorted by name
	 */
	public record ExclusiveWorkDescriptor(List<WorkStatus> works) implements OperationResponseBody {
	}

}

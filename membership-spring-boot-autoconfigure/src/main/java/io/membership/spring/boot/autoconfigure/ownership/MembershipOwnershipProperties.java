package io.membership.spring.boot.autoconfigure.ownership;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;

/**
 * Configuration properties for owner-only jobs and roles, which run on one instance of
 * the cluster at a time.
 */
@ConfigurationProperties(MembershipOwnershipProperties.PREFIX)
public class MembershipOwnershipProperties {

	static final String PREFIX = "membership.ownership";

	/**
	 * Minimum number of instances, including this one, that must be candidates for a job
	 * before this instance can own it. To prevent split brain, set it to a majority of
	 * the peak number of instances, including the extra instances of a rolling
	 * deployment.
	 */
	private int minimumMembers = 1;

	/**
	 * Relative weight of this instance, from 1 to 100. An instance with weight 2 owns
	 * twice as many jobs and keys of sharded jobs as an instance with weight 1.
	 */
	private int weight = 1;

	/**
	 * Leader election roles for which this instance is a candidate. Spring Integration
	 * endpoints with one of these roles run only while this instance owns the role.
	 */
	private List<String> roles = new ArrayList<>();

	/**
	 * Time after startup during which calls of owner-only methods wait for the owner to
	 * become known. With 0, a call is skipped if the owner is not known yet. If a
	 * duration suffix is not specified, seconds are used.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration startupTimeout = Duration.ofSeconds(15);

	public int getMinimumMembers() {
		return this.minimumMembers;
	}

	public void setMinimumMembers(int minimumMembers) {
		this.minimumMembers = minimumMembers;
	}

	public int getWeight() {
		return this.weight;
	}

	public void setWeight(int weight) {
		this.weight = weight;
	}

	public List<String> getRoles() {
		return this.roles;
	}

	public void setRoles(List<String> roles) {
		this.roles = roles;
	}

	public Duration getStartupTimeout() {
		return this.startupTimeout;
	}

	public void setStartupTimeout(Duration startupTimeout) {
		this.startupTimeout = startupTimeout;
	}

	/**
	 * Returns the present values, because Spring Cloud rebinds this bean in a refresh.
	 */
	MembershipOwnershipProperties copy() {
		MembershipOwnershipProperties copy = new MembershipOwnershipProperties();
		copy.minimumMembers = this.minimumMembers;
		copy.weight = this.weight;
		copy.roles = List.copyOf(this.roles);
		copy.startupTimeout = this.startupTimeout;
		return copy;
	}

}

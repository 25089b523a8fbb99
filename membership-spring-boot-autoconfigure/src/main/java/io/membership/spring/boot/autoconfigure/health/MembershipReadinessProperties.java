package io.membership.spring.boot.autoconfigure.health;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties that make the application's readiness depend on the cluster
 * size.
 */
@ConfigurationProperties(MembershipReadinessProperties.PREFIX)
public class MembershipReadinessProperties {

	static final String PREFIX = "membership.readiness";

	/**
	 * Minimum number of alive members, including this node, that is required before this
	 * application reports that it is ready.
	 */
	private @Nullable Integer minimumMembers;

	/**
	 * Whether this application stops being ready if the number of alive members later
	 * falls below the minimum.
	 */
	private boolean revocable;

	public @Nullable Integer getMinimumMembers() {
		return this.minimumMembers;
	}

	public void setMinimumMembers(@Nullable Integer minimumMembers) {
		this.minimumMembers = minimumMembers;
	}

	public boolean isRevocable() {
		return this.revocable;
	}

	public void setRevocable(boolean revocable) {
		this.revocable = revocable;
	}

}

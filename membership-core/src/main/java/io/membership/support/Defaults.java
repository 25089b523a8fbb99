package io.membership.support;

/**
 * The default settings that the engine shares with {@code MembershipBuilder}. The builder
 * depends on the engine, so the engine cannot take them from there.
 */
public final class Defaults {

	/** The default UDP port. */
	public static final int PORT = 3301;

	/** The default cluster name. */
	public static final String CLUSTER_NAME = "default";

	private Defaults() {
	}

}

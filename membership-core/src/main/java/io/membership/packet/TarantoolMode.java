package io.membership.packet;

import io.membership.MembershipOptions;

/**
 * Decides whether a node is in Tarantool mode. In that mode all extensions are off, and
 * the node accepts and sends exactly what Tarantool's module does.
 */
public final class TarantoolMode {

	private TarantoolMode() {
	}

	/**
	 * Returns whether the options select Tarantool mode.
	 * @param options the node's current options
	 * @return whether all extensions are off
	 */
	public static boolean isEnabled(MembershipOptions options) {
		return options.extensions().isEmpty();
	}

}

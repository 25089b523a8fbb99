package io.membership.spring.boot.autoconfigure.rotation.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns that a key from the endpoint is lost at a restart. An operator would otherwise
 * notice that only when a restarted node cannot join.
 */
public final class UnstoredKeyWarning {

	private static final Logger logger = LoggerFactory.getLogger(UnstoredKeyWarning.class);

	private UnstoredKeyWarning() {
	}

	public static void log(String fingerprint) {
		logger.warn("The installed encryption key is not stored: fingerprint={}. Once the cluster uses it, this node "
				+ "cannot rejoin after a restart. Update membership.encryption.key or membership.encryption.keys too.",
				fingerprint);
	}

}

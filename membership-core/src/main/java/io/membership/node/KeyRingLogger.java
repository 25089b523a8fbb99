package io.membership.node;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MembershipCipher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the fingerprints of a node's keys, so that an operator can follow a rotation by
 * restarts, by refreshes or by the endpoint.
 */
final class KeyRingLogger {

	private static final Logger logger = LoggerFactory.getLogger(KeyRingLogger.class);

	private KeyRingLogger() {
	}

	/** Skips Tarantool's cipher, whose startup would have to derive the keys for this. */
	static void logStart(Encryption encryption) {
		if (encryption.accepted().contains(MembershipCipher.AES_256_GCM)) {
			log("This node starts with these keys", encryption);
		}
	}

	static void logChange(Encryption previous, Encryption current) {
		if (!previous.keys().equals(current.keys())) {
			log("This node's keys have changed", current);
		}
	}

	private static void log(String event, Encryption encryption) {
		if (logger.isInfoEnabled()) {
			logger.info("{}: primary={} fingerprints={}", event,
					encryption.key().map(EncryptionKey::fingerprint).orElse("none"),
					encryption.keys().stream().map(EncryptionKey::fingerprint).toList());
		}
	}

}

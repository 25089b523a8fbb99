package io.membership.measure;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;

import io.membership.Encryption;
import io.membership.EncryptionKey;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
import io.membership.process.Belief;
import io.membership.process.Lines;
import io.membership.wire.DatagramCodec;
import io.membership.wire.SealingContext;
import io.membership.wire.Senders;

/**
 * Child process that runs one node of the flood measurement. Prints the events of real
 * members, and statistics on request.
 */
final class FloodedNodeProcess {

	/** Prints the node's statistics. */
	static final String REPORT = "report";

	/** Collects garbage, then prints the statistics. */
	static final String COLLECT = "collect";

	/** Removes all fake members. */
	static final String REMOVE = "remove";

	private static final EncryptionKey KEY = EncryptionKey.of("flood");

	private FloodedNodeProcess() {
	}

	/**
	 * Runs a node.
	 * @param arguments the node's settings, its URI, and an optional seed
	 */
	public static void main(String[] arguments) throws IOException {
		Kind kind = Kind.parse(arguments[0]);
		MemberUri uri = MemberUri.parse(arguments[1]);
		Vitals condition = new Vitals();
		MembershipBuilder builder = NodeProcess.builder(kind.extensions(), uri.host(), uri.port())
			.encryption(encryption(kind.cipher()))
			.observer(condition);
		if (arguments.length > 2) {
			builder.seeds(arguments[2]);
		}
		Membership node = builder.build();
		node.updateOptions((options) -> options.maxMembers(kind.maxMembers()).maxDatagramsPerSource(kind.limit()));
		node.subscribe((event) -> {
			if (!LiarProcess.isMadeUp(event.member().uri())) {
				Lines.write(Belief.of(node.myself().uri(), event));
			}
		});
		node.start();
		Lines.ofStandardInput((command) -> obey(command, node, condition));
	}

	/** Returns the encryption settings with the key that all processes share. */
	static Encryption encryption(MembershipCipher cipher) {
		return (cipher != MembershipCipher.NONE) ? Encryption.of(cipher, KEY) : Encryption.NONE;
	}

	/** Returns a codec for a non-member that has the key. */
	static DatagramCodec codec(Encryption encryption, MemberUri self) {
		return DatagramCodec.of(encryption, new SealingContext(MembershipBuilder.DEFAULT_CLUSTER_NAME, () -> self,
				new SecureRandom(), new Senders()));
	}

	@SuppressWarnings("ExplicitGC")
	private static void obey(String command, Membership node, Vitals condition) {
		switch (command) {
			case COLLECT -> {
				collectGarbage();
				Lines.write(condition.sample(node));
			}
			case REMOVE -> {
				List<MemberUri> madeUp = node.members().keySet().stream().filter(LiarProcess::isMadeUp).toList();
				madeUp.forEach(node::removeMember);
			}
			default -> Lines.write(condition.sample(node));
		}
	}

	@SuppressWarnings("ExplicitGC")
	private static void collectGarbage() {
		System.gc();
	}

	/**
	 * The settings of a node.
	 *
	 * @param extensions whether extensions are on
	 * @param cipher the cipher
	 * @param maxMembers the maximum size of the member list
	 * @param limit the maximum packets per source and second
	 */
	record Kind(boolean extensions, MembershipCipher cipher, int maxMembers, int limit) {

		static Kind parse(String text) {
			String[] parts = text.split(",", -1);
			return new Kind(Boolean.parseBoolean(parts[0]), MembershipCipher.valueOf(parts[1]),
					Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
		}

		@Override
		public String toString() {
			return this.extensions + "," + this.cipher.name() + "," + this.maxMembers + "," + this.limit;
		}

	}

}

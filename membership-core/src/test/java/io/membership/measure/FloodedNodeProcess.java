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
import io.membership.process.ParentProcessIo;
import io.membership.process.StatusObservation;
import io.membership.wire.PacketCodec;
import io.membership.wire.encryption.PacketCipherContext;
import io.membership.wire.encryption.SenderReplayCache;

/**
 * Child process that runs one node of the flood measurement. Prints the events of real
 * members, and statistics on request.
 */
final class FloodedNodeProcess {

	/** The command that prints the node's statistics. */
	static final String REPORT = "report";

	/** The command that runs a garbage collection and then prints the statistics. */
	static final String COLLECT = "collect";

	/** The command that removes all fake members. */
	static final String REMOVE = "remove";

	private static final EncryptionKey KEY = EncryptionKey.of("flood");

	private FloodedNodeProcess() {
	}

	/**
	 * Runs a node.
	 * @param arguments the node's settings, its URI, and an optional seed
	 */
	public static void main(String[] arguments) throws IOException {
		NodeSettings kind = NodeSettings.parse(arguments[0]);
		MemberUri uri = MemberUri.parse(arguments[1]);
		NodeStatisticsCollector statistics = new NodeStatisticsCollector();
		MembershipBuilder builder = NodeProcess.builder(kind.extensions(), uri.host(), uri.port())
			.encryption(encryption(kind.cipher()))
			.observer(statistics);
		if (arguments.length > 2) {
			builder.seeds(arguments[2]);
		}
		Membership node = builder.build();
		node.updateOptions((options) -> options.maxMembers(kind.maxMembers()).maxDatagramsPerSource(kind.limit()));
		node.subscribe((event) -> {
			if (!FakeMemberGossipProcess.isFake(event.member().uri())) {
				ParentProcessIo.write(StatusObservation.of(node.myself().uri(), event));
			}
		});
		node.start();
		ParentProcessIo.readUntilClosed((command) -> execute(command, node, statistics));
	}

	/** Returns the encryption settings with the key that all processes share. */
	static Encryption encryption(MembershipCipher cipher) {
		return (cipher != MembershipCipher.NONE) ? Encryption.of(cipher, KEY) : Encryption.NONE;
	}

	/** Returns a codec for a non-member that has the key. */
	static PacketCodec codec(Encryption encryption, MemberUri self) {
		return PacketCodec.of(encryption, new PacketCipherContext(MembershipBuilder.DEFAULT_CLUSTER_NAME, () -> self,
				new SecureRandom(), new SenderReplayCache()));
	}

	@SuppressWarnings("ExplicitGC")
	private static void execute(String command, Membership node, NodeStatisticsCollector statistics) {
		switch (command) {
			case COLLECT -> {
				collectGarbage();
				ParentProcessIo.write(statistics.sample(node));
			}
			case REMOVE -> {
				List<MemberUri> fakeMembers = node.members()
					.keySet()
					.stream()
					.filter(FakeMemberGossipProcess::isFake)
					.toList();
				fakeMembers.forEach(node::removeMember);
			}
			default -> ParentProcessIo.write(statistics.sample(node));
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
	record NodeSettings(boolean extensions, MembershipCipher cipher, int maxMembers, int limit) {

		static NodeSettings parse(String text) {
			String[] parts = text.split(",", -1);
			return new NodeSettings(Boolean.parseBoolean(parts[0]), MembershipCipher.valueOf(parts[1]),
					Integer.parseInt(parts[2]), Integer.parseInt(parts[3]));
		}

		@Override
		public String toString() {
			return this.extensions + "," + this.cipher.name() + "," + this.maxMembers + "," + this.limit;
		}

	}

}

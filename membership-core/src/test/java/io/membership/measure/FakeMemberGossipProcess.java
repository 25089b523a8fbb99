package io.membership.measure;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
import io.membership.faults.NamespaceNetwork;
import io.membership.packet.Message;
import io.membership.packet.Rumor;
import io.membership.wire.PacketCodec;

/**
 * Child process that has the cluster key and gossips fake members to a node.
 */
final class FakeMemberGossipProcess {

	private static final int RUMORS_PER_PACKET = 20;

	private FakeMemberGossipProcess() {
	}

	/**
	 * Sends the fake members.
	 * @param arguments the node's address, the number of members, and the cipher
	 */
	public static void main(String[] arguments) throws Exception {
		InetSocketAddress node = new InetSocketAddress(arguments[0], MembershipBuilder.DEFAULT_PORT);
		int count = Integer.parseInt(arguments[1]);
		try (DatagramChannel channel = DatagramChannel.open()) {
			MemberUri self = MemberUri.of(NamespaceNetwork.nonMemberAddress(count), MembershipBuilder.DEFAULT_PORT);
			channel.bind(new InetSocketAddress(self.host(), self.port()));
			PacketCodec codec = FloodedNodeProcess
				.codec(FloodedNodeProcess.encryption(MembershipCipher.valueOf(arguments[2])), self);
			List<Rumor> rumors = new ArrayList<>();
			for (int i = 0; i < count; i++) {
				rumors.add(new Rumor(fakeMember(i), MemberStatus.ALIVE, 1, null, 10));
				if (rumors.size() == RUMORS_PER_PACKET || i == count - 1) {
					channel.send(ByteBuffer.wrap(codec.encode(new Message.Leave(self, rumors))), node);
					rumors.clear();
					// Limit the rate of packets
					TimeUnit.MILLISECONDS.sleep(1);
				}
			}
		}
		System.out.println("made up " + count + " members");
	}

	/** Returns a URI on this host at which no process listens. */
	private static MemberUri fakeMember(int number) {
		return MemberUri.of(NamespaceNetwork.nonMemberAddress(number), 9);
	}

	static boolean isFake(MemberUri uri) {
		return NamespaceNetwork.isNonMemberAddress(uri.host());
	}

}

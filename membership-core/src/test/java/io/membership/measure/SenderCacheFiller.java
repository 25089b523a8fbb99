package io.membership.measure;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.membership.MemberUri;
import io.membership.faults.NamespaceNetwork;
import io.membership.packet.Message;
import io.membership.wire.PacketCodec;

/**
 * Fills the bounded caches of nodes by sending one empty message from each of many
 * non-member addresses, using the cluster key. Nodes cache each sender's address and
 * packet counter, so this simulates years of member turnover.
 */
final class SenderCacheFiller {

	/** The number of simulated senders, which is more than a node's caches can hold. */
	private static final int COUNT = 17_000;

	private SenderCacheFiller() {
	}

	/**
	 * Sends one message from each sender to each node.
	 * @param arguments the URIs of the nodes
	 */
	public static void main(String[] arguments) throws IOException, InterruptedException {
		List<MemberUri> nodes = Stream.of(arguments).map(MemberUri::parse).toList();
		for (int i = 0; i < COUNT; i++) {
			String host = NamespaceNetwork.nonMemberAddress(i);
			try (DatagramChannel channel = DatagramChannel.open()) {
				channel.bind(new InetSocketAddress(host, 0));
				MemberUri self = MemberUri.of(host, ((InetSocketAddress) channel.getLocalAddress()).getPort());
				PacketCodec codec = FloodedNodeProcess.codec(SoakNodeProcess.ENCRYPTION, self);
				for (MemberUri node : nodes) {
					channel.send(ByteBuffer.wrap(codec.encode(new Message.Leave(self, List.of()))),
							new InetSocketAddress(InetAddress.getByName(node.host()), node.port()));
				}
			}
			// Limit the rate so that the nodes can keep up
			TimeUnit.MILLISECONDS.sleep(1);
		}
	}

}

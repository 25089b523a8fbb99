package io.membership.measure;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.membership.Encryption;
import io.membership.MembershipBuilder;
import io.membership.MembershipCipher;
import io.membership.faults.NamespaceNetwork;

/**
 * Child process that floods a node with invalid packets.
 */
final class PacketFloodProcess {

	private static final int DISTINCT_PACKETS = 3000;

	private static final long TICK = TimeUnit.MILLISECONDS.toNanos(1);

	private PacketFloodProcess() {
	}

	/**
	 * Sends invalid packets and prints their number.
	 * @param arguments the node's address, packets per second, duration in seconds,
	 * number of source addresses, and the cluster's cipher (for truncated packets)
	 */
	public static void main(String[] arguments) throws Exception {
		InetSocketAddress node = new InetSocketAddress(arguments[0], MembershipBuilder.DEFAULT_PORT);
		int perSecond = Integer.parseInt(arguments[1]);
		int seconds = Integer.parseInt(arguments[2]);
		List<DatagramChannel> channels = channels(Integer.parseInt(arguments[3]));
		Encryption encryption = FloodedNodeProcess.encryption(MembershipCipher.valueOf(arguments[4]));
		List<ByteBuffer> junk = buffers(
				new InvalidPacketGenerator(new Random(1), encryption).packets(DISTINCT_PACKETS));
		long begin = System.nanoTime();
		long end = begin + TimeUnit.SECONDS.toNanos(seconds);
		long sent = 0;
		while (System.nanoTime() - end < 0) {
			long due = (long) ((System.nanoTime() - begin) / 1e9 * perSecond);
			while (sent < due) {
				channels.get((int) (sent % channels.size()))
					.send(junk.get((int) (sent % DISTINCT_PACKETS)).duplicate(), node);
				sent++;
			}
			LockSupport.parkNanos(TICK);
		}
		System.out.println("sent " + sent + " datagrams of junk in " + seconds + " s");
	}

	/** Opens one socket per source address. */
	private static List<DatagramChannel> channels(int count) throws Exception {
		List<DatagramChannel> channels = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			DatagramChannel channel = DatagramChannel.open();
			channel.bind(new InetSocketAddress(NamespaceNetwork.nonMemberAddress(i), 0));
			channels.add(channel);
		}
		return channels;
	}

	private static List<ByteBuffer> buffers(List<byte[]> packets) {
		return packets.stream().map((bytes) -> ByteBuffer.allocateDirect(bytes.length).put(bytes).flip()).toList();
	}

}

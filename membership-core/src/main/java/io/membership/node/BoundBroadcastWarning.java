package io.membership.node;

import java.net.InetAddress;

import io.membership.MemberUri;
import io.membership.support.manual.Manual;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns at startup that a node depends on broadcasts, but cannot receive them. Linux and
 * the BSD systems deliver no broadcast to a socket that is bound to a unicast address.
 * Windows does.
 * <p>
 * A node with seeds finds the cluster without broadcasts, and a node on a loopback
 * address expects none from a network. Neither gets the warning.
 */
final class BoundBroadcastWarning {

	private static final Logger logger = LoggerFactory.getLogger(BoundBroadcastWarning.class);

	private BoundBroadcastWarning() {
	}

	static void check(SeedSettings seeds, MemberUri self, InetAddress bound, String operatingSystem) {
		if (seeds.broadcastPort() != 0 && !bound.isAnyLocalAddress() && !bound.isLoopbackAddress()
				&& !operatingSystem.startsWith("Windows") && !seeds.hasOtherSeeds(self)) {
			logger.warn("This node receives no broadcast from other nodes, because membership.address binds it to {}. "
					+ "Nodes that all have a bind address do not find each other. Set membership.seeds. "
					+ Manual.see("seeds.md#without-seeds"), bound.getHostAddress());
		}
	}

}

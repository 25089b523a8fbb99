package io.membership.faults;

import java.io.IOException;
import java.util.function.BiPredicate;

import io.membership.testsupport.Programs;

/**
 * Firewall layouts that block UDP between selected hosts.
 */
public enum UdpFirewallLayout {

	NOWHERE, PAIR, HALVES, EVERYWHERE;

	/**
	 * Replaces the firewall rules on the first {@code size} hosts.
	 * @param hook {@code input} or {@code output}
	 * @param verdict {@code drop} or {@code reject}
	 */
	public void apply(NamespaceNetwork network, int size, String hook, String verdict) throws IOException {
		Programs.require("nft");
		BiPredicate<Integer, Integer> isBlocked = (one, other) -> switch (this) {
			case NOWHERE -> false;
			case PAIR -> Math.abs(one - other) == size - 1;
			case HALVES -> one % 2 != other % 2;
			case EVERYWHERE -> true;
		};
		for (int host = 1; host <= size; host++) {
			StringBuilder rules = new StringBuilder(
					"flush ruleset; add table ip t; add chain ip t c { type filter hook " + hook + " priority 0; }");
			for (int other = 1; other <= size; other++) {
				if (isBlocked.test(host, other)) {
					rules.append("; add rule ip t c ip %s %s meta l4proto udp %s"
						.formatted(hook.equals("input") ? "saddr" : "daddr", network.host(other).address(), verdict));
				}
			}
			network.host(host).nft(rules.toString());
		}
	}

}

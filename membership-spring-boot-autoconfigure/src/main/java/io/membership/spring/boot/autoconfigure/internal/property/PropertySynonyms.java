package io.membership.spring.boot.autoconfigure.internal.property;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The names that the core's builder, the SWIM paper, Tarantool and other libraries use
 * for the starter's properties.
 */
final class PropertySynonyms {

	private static final Pattern DECORATION = Pattern
		.compile("^" + PropertyNameChecker.PREFIX + "(?:options|opts)?|(?:seconds|millis|ms|\\d+)$");

	private static final Map<String, Set<String>> SYNONYMS = Map.ofEntries(
			synonyms("indirect-probes", "k", "numfailuredetectionsubgroups", "failuredetectionsubgroups", "subgroups",
					"subgroupsize", "indirectchecks", "pingreqmembers"),
			synonyms("max-packet-size", "mtu", "packetsize", "udpbuffersize"),
			synonyms("protocol-period", "t", "tprime", "period", "probeinterval", "pinginterval"),
			synonyms("ack-timeout", "pingtimeout", "probetimeout"), synonyms("suspect-timeout", "suspiciontimeout"),
			synonyms("suspicion-enabled", "suspiciousness"),
			synonyms("anti-entropy-period", "pushpullinterval", "syncinterval"),
			synonyms("gossip-period", "gossipinterval"),
			synonyms("encryption.key", "encryptionkey", "cookie", "clustercookie", "secretkey"),
			synonyms("advertise.host", "advertiseuri", "advertiseaddr", "advertiseaddress", "advertisedaddress"),
			synonyms("address", "bindaddress", "bindaddr", "bindhost"), synonyms("port", "bindport"),
			synonyms("seeds", "seednodes", "seedmembers"), synonyms("lifelines.enabled", "lifelines"),
			synonyms("sharding.idle-timeout", "shardingidletimeout"), synonyms("sharding.max-keys", "shardingmaxkeys"),
			synonyms("sharding.max-running-handlers", "shardingmaxrunninghandlers"),
			synonyms("sharding.write-behind-delay", "shardingwritebehinddelay"),
			synonyms("messages.allow-unprotected", "allowunprotectedmessages"));

	private PropertySynonyms() {
	}

	private static Map.Entry<String, Set<String>> synonyms(String property, String... names) {
		return Map.entry(property, Set.of(names));
	}

	/**
	 * Returns the property that a name stands for.
	 * @param letters the full name in lowercase, without separators
	 */
	static @Nullable String find(String letters) {
		// The bean is ClusterShards, but its group of properties is "sharding"
		String name = DECORATION.matcher(letters).replaceAll("").replaceFirst("^shards?(?!ing)", "sharding");
		return SYNONYMS.entrySet()
			.stream()
			.filter((property) -> property.getValue().contains(name) || property.getKey().replace("-", "").equals(name))
			.map((property) -> PropertyNameChecker.PREFIX + "." + property.getKey())
			.findAny()
			.orElse(null);
	}

}

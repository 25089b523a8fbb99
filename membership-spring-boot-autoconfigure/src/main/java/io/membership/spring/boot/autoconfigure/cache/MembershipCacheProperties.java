package io.membership.spring.boot.autoconfigure.cache;

import java.util.ArrayList;
import java.util.List;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties for cluster-wide cache eviction.
 */
@ConfigurationProperties(MembershipCacheProperties.PREFIX)
public class MembershipCacheProperties {

	static final String PREFIX = "membership.cache";

	/**
	 * Names of the caches to evict cluster-wide, in which * matches any text. When one
	 * instance evicts, clears or replaces entries, all other instances evict them.
	 */
	private List<String> evict = new ArrayList<>();

	public List<String> getEvict() {
		return this.evict;
	}

	public void setEvict(List<String> evict) {
		this.evict = evict;
	}

}

package io.membership.spring.boot.autoconfigure;

import java.util.List;

import io.membership.Seed;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * Details required to join a cluster. A bean of this type replaces the property {@code
 * membership.seeds}: <pre class="code">
 * &#064;Bean
 * MembershipConnectionDetails connectionDetails() {
 *     return () -&gt; List.of(MemberUri.of("app1", 3301));
 * }
 * </pre>
 */
public interface MembershipConnectionDetails extends ConnectionDetails {

	/**
	 * Returns the seeds that this node contacts to join the cluster.
	 * @return addresses of members, or DNS names that resolve to members; the list may
	 * include this node
	 */
	List<? extends Seed> getSeeds();

}

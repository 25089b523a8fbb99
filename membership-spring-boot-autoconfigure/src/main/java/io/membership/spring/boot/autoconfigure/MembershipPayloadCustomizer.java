package io.membership.spring.boot.autoconfigure;

import java.util.Map;

import io.membership.Membership;
import org.jspecify.annotations.Nullable;

/**
 * Callback interface for beans that customize the metadata (payload) with which this node
 * starts. The property {@code membership.payload} holds only strings, whereas a
 * customizer can also add numbers, lists and maps. <pre class="code">
 * &#064;Bean
 * MembershipPayloadCustomizer ports() {
 *     return (payload) -&gt; payload.put("ports", List.of(80, 443));
 * }
 * </pre>
 */
@FunctionalInterface
public interface MembershipPayloadCustomizer {

	/**
	 * Customizes the payload.
	 * @param payload the mutable payload; see {@link Membership#setPayload(Map)} for the
	 * supported value types
	 */
	void customize(Map<String, @Nullable Object> payload);

}

package io.membership.spring.boot.autoconfigure;

import io.membership.MembershipOptions;

/**
 * Callback interface for beans that customize the protocol options. Customizers run after
 * the properties have been applied, at startup and on each refresh. <pre class="code">
 * &#064;Bean
 * MembershipOptionsCustomizer moreIndirectProbes() {
 *     return (options) -&gt; options.indirectProbes(5);
 * }
 * </pre>
 */
@FunctionalInterface
public interface MembershipOptionsCustomizer {

	/**
	 * Customizes the options.
	 * @param options the builder to customize
	 */
	void customize(MembershipOptions.Builder options);

}

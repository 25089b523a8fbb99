package io.membership;

import java.util.Collection;

/**
 * Supplies seeds from an application-specific source, such as a file, a database or a
 * cloud API. <pre class="code">
 * SeedProvider fromFile = () -&gt; Files.readAllLines(Path.of("seeds.txt"))
 *     .stream()
 *     .map(Seed::parse)
 *     .toList();
 * Membership membership = Membership.builder().seedProvider(fromFile).start();
 * </pre>
 * <p>
 * The node calls the provider at startup and then every 30 seconds. While a seed is
 * missing from the cluster, it calls the provider more often, with an exponential backoff
 * of up to 30 seconds.
 * <p>
 * The provider runs on a lookup thread and is never called concurrently. It may block,
 * because that delays only its own next call. The thread is interrupted when the node
 * stops.
 * <p>
 * With the Spring Boot starter, declare the provider as a bean. The bean may depend on
 * the {@link Membership} bean. This one calls an inventory service that returns a JSON
 * array such as {@code ["10.0.0.5:3301", "10.0.0.6:3301"]}. It needs Spring Web and
 * Jackson. <pre class="code">
 * &#064;Bean
 * SeedProvider inventorySeeds() {
 *     RestClient inventory = RestClient.create("https://inventory.example.com");
 *     return () -&gt; {
 *         String[] addresses = inventory.get().uri("/members").retrieve().body(String[].class);
 *         return Arrays.stream(addresses).map(Seed::parse).toList();
 *     };
 * }
 * </pre>
 */
@FunctionalInterface
public interface SeedProvider {

	/**
	 * Returns the current seeds, which replace the seeds from the previous call.
	 * @return the seeds, which may be empty and may include this node
	 * @throws Exception if the seeds cannot be determined. The node logs the failure
	 * once, counts it, and keeps the previous seeds.
	 */
	Collection<? extends Seed> seeds() throws Exception;

}

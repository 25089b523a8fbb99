package io.membership.sample.demo;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the demo.
 *
 * @param members the number of additional instances in this process, or 0 for none
 * @param watchLocks whether a storefront without additional instances shows the locks of
 * other processes
 */
@ConfigurationProperties("demo")
record DemoProperties(@DefaultValue("4") int members, boolean watchLocks) {

}

package io.membership.sample;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the demo.
 *
 * @param members the number of additional members in this process, or 0 for none
 */
@ConfigurationProperties("demo")
record DemoProperties(@DefaultValue("4") int members) {

}

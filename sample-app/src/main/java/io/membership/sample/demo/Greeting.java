package io.membership.sample.demo;

import io.membership.spring.boot.event.ClusterEvent;

/**
 * A cluster event that one instance publishes to all instances.
 *
 * @param text the message
 */
@ClusterEvent("greeting")
record Greeting(String text) {

}

package io.membership.spring.boot.autoconfigure.messages.internal;

import io.membership.Membership;
import io.membership.spring.boot.messages.ClusterMessages;

/** Gives the peers of the test kit typed messages with the application's JSON mapping. */
@FunctionalInterface
public interface ClusterMessagesFactory {

	ClusterMessages create(Membership node);

}

package io.membership.spring.boot.autoconfigure.sharding;

import java.time.Duration;

/** The properties of all sharded jobs, as they were at the startup. */
record ShardSettings(int weight, int minimumMembers, Duration handoverTimeout, Duration idleTimeout, int maxKeys,
		Duration writeBehindDelay, int maxRunningHandlers, boolean usesVirtualThreads) {

}

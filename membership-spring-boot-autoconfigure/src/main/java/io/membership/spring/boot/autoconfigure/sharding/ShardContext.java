package io.membership.spring.boot.autoconfigure.sharding;

import io.membership.Membership;
import io.membership.Ownership;
import io.membership.node.NodeEngine;
import io.membership.ownership.KeyTransfer;

/**
 * What the parts of one sharded job have in common.
 *
 * @param minimumMembers the quorum
 */
record ShardContext(String name, String topic, Membership node, NodeEngine engine, Ownership ownership,
		int minimumMembers, ShardScheduler scheduler, JobCounters counters) {

	KeyTransfer transfer() {
		return this.engine.keyTransfer(this.name);
	}

}

package io.membership.sample;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.Membership;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;

/**
 * Runs additional members in this process, so that one command starts a working cluster.
 * Each member has its own socket and threads, and uses this application's node as its
 * seed.
 */
@Component
class DemoMembers implements SmartLifecycle {

	private static final Logger logger = LoggerFactory.getLogger(DemoMembers.class);

	private final Membership node;

	private final int count;

	private final Map<String, Membership> members = new ConcurrentHashMap<>();

	private volatile boolean running;

	DemoMembers(Membership node, DemoProperties properties) {
		this.node = node;
		this.count = properties.members();
	}

	@Override
	public void start() {
		for (int number = 1; number <= this.count; number++) {
			String name = "demo-" + number;
			Membership member = Membership.builder()
				.advertise("localhost", 0)
				.options(this.node.options())
				.encryption(this.node.encryption())
				.payload("name", name)
				.payload("zone", (number % 2 == 0) ? "west" : "east")
				.seeds(this.node.myself().uri())
				.start();
			member.addPublishedEventListener((event) -> logger.info("{} received {}", name, event));
			this.members.put(member.myself().uri().toString(), member);
		}
		this.running = true;
	}

	@Override
	public void stop() {
		this.members.values().forEach(Membership::close);
		this.members.clear();
		this.running = false;
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	/** Starts after this application's own node, which is the seed. */
	@Override
	public int getPhase() {
		return SmartLifecycle.DEFAULT_PHASE;
	}

	/** Returns the demo member with the given URI. */
	Optional<Membership> find(String uri) {
		return Optional.ofNullable(this.members.get(uri));
	}

}

package io.membership.spring.boot.autoconfigure.stomp;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import org.springframework.messaging.simp.config.MessageBrokerRegistry;

/**
 * Shares two instances of the application {@code shop} among the tests of a class. After
 * each test, it closes all clients and any further instances.
 */
final class InMemoryCluster implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {

	private static final int SHARED_INSTANCES = 2;

	private final InMemoryNetwork network = new InMemoryNetwork();

	private final List<InMemoryInstance> instances = new ArrayList<>();

	@Override
	public void beforeAll(ExtensionContext context) {
		while (this.instances.size() < SHARED_INSTANCES) {
			start("shop");
		}
	}

	InMemoryInstance first() {
		return this.instances.get(0);
	}

	InMemoryInstance second() {
		return this.instances.get(1);
	}

	InMemoryInstance start(String application) {
		return start(application,
				(broker) -> broker.setApplicationDestinationPrefixes("/app").enableSimpleBroker("/topic", "/queue"));
	}

	InMemoryInstance start(String application, Consumer<MessageBrokerRegistry> broker) {
		InMemoryInstance instance = new InMemoryInstance(this.network, application, broker);
		this.instances.add(instance);
		return instance;
	}

	/** Returns the STOMP messages that leave an instance of {@code shop} in an action. */
	List<byte[]> forwardedDuring(Runnable action) {
		return sentDuring("membership.stomp/shop", action);
	}

	List<byte[]> sentDuring(String topic, Runnable action) {
		return this.network.sentDuring(topic, action);
	}

	@Override
	public void afterEach(ExtensionContext context) {
		this.network.settle();
		this.instances.forEach(InMemoryInstance::reset);
		while (this.instances.size() > SHARED_INSTANCES) {
			this.instances.remove(SHARED_INSTANCES).close();
		}
	}

	@Override
	public void afterAll(ExtensionContext context) {
		this.instances.forEach(InMemoryInstance::close);
		this.instances.clear();
	}

}

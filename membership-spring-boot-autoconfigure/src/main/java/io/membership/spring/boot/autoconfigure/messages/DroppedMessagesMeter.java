package io.membership.spring.boot.autoconfigure.messages;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * Publishes the messages that streams dropped. A topic's meter appears with its first
 * drop.
 */
final class DroppedMessagesMeter implements OpenStreams.DropCounter, MeterBinder {

	private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();

	@Override
	public void bindTo(MeterRegistry registry) {
		this.registries.add(registry);
	}

	@Override
	public void add(String topic, int messages) {
		for (MeterRegistry registry : this.registries) {
			Counter.builder("membership.messaging.stream.dropped")
				.description("Messages dropped because a browser or Flux subscriber was too slow")
				.tag("topic", topic)
				.register(registry)
				.increment(messages);
		}
	}

}

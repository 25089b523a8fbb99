package io.membership.spring.boot.autoconfigure.messages;

import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.util.context.Context;

/** Subscribes to a topic's {@code Flux}. */
final class PausingFluxClient extends BaseSubscriber<StreamItem<Integer>> implements PausingClient {

	private final boolean canBlock;

	private final Supplier<TopicStream<Integer>> streams;

	private final IntConsumer received;

	PausingFluxClient(boolean canBlock, Supplier<TopicStream<Integer>> streams, IntConsumer received) {
		this.streams = streams;
		this.received = received;
		this.canBlock = canBlock;
	}

	@Override
	public Context currentContext() {
		return this.canBlock ? Context.of(TopicFluxes.CAN_BLOCK, true) : Context.empty();
	}

	@Override
	protected void hookOnSubscribe(Subscription subscription) {
	}

	@Override
	protected void hookOnNext(StreamItem<Integer> item) {
		if (!(item instanceof StreamItem.Heartbeat)) {
			this.received.accept((item instanceof DecodedMessage<Integer> message) ? message.value() : GAP);
		}
	}

	@Override
	public void open() {
		new TopicFluxes<>(this.streams).items(true).subscribe(this);
	}

	@Override
	public void resume() {
		List.of(1, 1, 100).forEach(this::request);
	}

	@Override
	public void disconnect() {
		cancel();
	}

}

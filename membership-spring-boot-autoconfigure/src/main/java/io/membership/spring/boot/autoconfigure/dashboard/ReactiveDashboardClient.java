package io.membership.spring.boot.autoconfigure.dashboard;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

import org.springframework.http.server.reactive.ServerHttpResponse;

/**
 * A dashboard client on Spring WebFlux. Emits frames on demand, respecting backpressure.
 * Thread-safe.
 */
final class ReactiveDashboardClient extends DashboardClient {

	private final FluxSink<byte[]> sink;

	private long requested;

	ReactiveDashboardClient(FluxSink<byte[]> sink, SseFrameCursor cursor, DashboardEventStream eventStream) {
		super(eventStream, cursor);
		this.sink = sink;
	}

	/**
	 * Streams the dashboard's server-sent events to the response. The bytes of each event
	 * are wrapped instead of copied, so all clients share them.
	 */
	static Mono<Void> open(DashboardEventStream eventStream, @Nullable String lastEventId,
			ServerHttpResponse response) {
		Flux<byte[]> frames = Flux
			.<byte[]>create((sink) -> eventStream
				.open(lastEventId, (cursor) -> new ReactiveDashboardClient(sink, cursor, eventStream))
				.ifPresentOrElse((client) -> sink.onDispose(client::close).onRequest(client::request), sink::complete))
			.doOnComplete(() -> NettyConnectionCloser.closeAfterTimeout(response));
		return response.writeAndFlushWith(frames.map((frame) -> Mono.just(response.bufferFactory().wrap(frame))));
	}

	private synchronized void request(long frames) {
		this.requested += Math.min(frames, Long.MAX_VALUE - this.requested);
		writePending();
	}

	@Override
	void write() {
		while (this.requested > 0) {
			byte[] next = nextFrame();
			if (next == null) {
				return;
			}
			this.requested--;
			this.sink.next(next);
		}
	}

	@Override
	void complete() {
		this.sink.complete();
	}

}

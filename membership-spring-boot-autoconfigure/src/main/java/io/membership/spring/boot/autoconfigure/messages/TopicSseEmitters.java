package io.membership.spring.boot.autoconfigure.messages;

import java.util.function.Supplier;

import io.membership.concurrent.ResilientExecutor;
import io.membership.spring.boot.messages.WebMvcTopic;

import org.springframework.http.HttpMethod;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** Creates a {@link TopicSseEmitter} for each browser. */
final class TopicSseEmitters<T> implements WebMvcTopic {

	private final Supplier<TopicStream<T>> streams;

	private final ResilientExecutor executor;

	TopicSseEmitters(Supplier<TopicStream<T>> streams, ResilientExecutor executor) {
		this.streams = streams;
		this.executor = executor;
	}

	@Override
	public SseEmitter sseEmitter() {
		if (RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
				&& HttpMethod.HEAD.matches(current.getRequest().getMethod())) {
			// The server discards the body, so no heartbeat could detect a disconnect
			SseEmitter empty = new SseEmitter();
			empty.complete();
			return empty;
		}
		TopicSseEmitter<T> emitter = new TopicSseEmitter<>(this.streams.get(), this.executor, System::nanoTime);
		emitter.open();
		return emitter;
	}

}

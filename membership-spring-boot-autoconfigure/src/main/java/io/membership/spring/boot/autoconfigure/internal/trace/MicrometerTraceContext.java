package io.membership.spring.boot.autoconfigure.internal.trace;

import java.util.function.Supplier;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactory;

/**
 * A Micrometer span that was captured so that tasks can later run within it. The
 * observation is {@code null} if the span was created directly with the tracer. This is
 * the only class that depends on Micrometer Tracing.
 */
record MicrometerTraceContext(Tracer tracer, Span span,
		@Nullable Observation observation) implements CapturedTraceContext {

	/**
	 * Returns a supplier that captures the current thread's span, or {@code null} if the
	 * application has no tracer.
	 */
	static @Nullable Supplier<CapturedTraceContext> createSupplier(BeanFactory beans,
			Supplier<ObservationRegistry> registry) {
		Tracer tracer = beans.getBeanProvider(Tracer.class).getIfUnique();
		if (tracer == null || Tracer.NOOP.equals(tracer)) {
			return null;
		}
		return () -> {
			Span span = tracer.currentSpan();
			return (span != null) ? new MicrometerTraceContext(tracer, span, registry.get().getCurrentObservation())
					: NONE;
		};
	}

	@Override
	public void execute(Runnable task) {
		Observation.tryScoped(this.observation, () -> {
			Tracer.SpanInScope scope = this.tracer.withSpan(this.span);
			try (scope) {
				task.run();
			}
		});
	}

	@Override
	public boolean isSampled() {
		return Boolean.TRUE.equals(this.span.context().sampled());
	}

	/**
	 * Compares span ids, because a tracer returns a new object for the same span on each
	 * call.
	 */
	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof MicrometerTraceContext captured
				&& captured.span.context().spanId().equals(this.span.context().spanId());
	}

	@Override
	public int hashCode() {
		return this.span.context().spanId().hashCode();
	}

}

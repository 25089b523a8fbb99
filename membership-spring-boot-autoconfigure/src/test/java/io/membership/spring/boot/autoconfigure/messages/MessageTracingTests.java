package io.membership.spring.boot.autoconfigure.messages;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.json.Envelope;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.membership.spring.boot.autoconfigure.internal.trace.MessageTracing;
import io.membership.spring.boot.autoconfigure.sharding.MembershipShardingAutoConfiguration;
import io.membership.spring.boot.messages.ClusterReplies;
import io.membership.spring.boot.sharding.ClusterShards;
import io.membership.spring.boot.sharding.ShardedJob;
import io.membership.spring.boot.sharding.ShardedOperation;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.propagation.Propagator;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static io.membership.spring.boot.autoconfigure.messages.MessageApplications.TIMEOUT;
import static io.membership.spring.boot.autoconfigure.messages.MessageApplications.awaitReceiver;
import static io.membership.spring.boot.autoconfigure.messages.MessageApplications.messages;
import static io.membership.spring.boot.autoconfigure.messages.MessageApplications.node;
import static io.membership.spring.boot.autoconfigure.messages.MessageApplications.uri;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests for {@link MessageTracing} with two applications that record their spans. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MessageTracingTests {

	private final MessageApplications applications = new MessageApplications();

	private final List<SpanData> spans = new CopyOnWriteArrayList<>();

	private final ObservationRegistry registry = ObservationRegistry.create();

	private final Tracer tracer = createTracer();

	private final BlockingQueue<String> listenerTraces = new LinkedBlockingQueue<>();

	private final CompletableFuture<String> pending = new CompletableFuture<>();

	private ConfigurableApplicationContext client;

	private ConfigurableApplicationContext server;

	@BeforeAll
	void start() {
		this.client = startApplication();
		this.server = startApplication();
		messages(this.server).topic("news", String.class).subscribe((_, _) -> this.listenerTraces.add(currentTrace()));
		messages(this.server).respond("trace", Void.class, (_) -> currentTrace());
		messages(this.server).respond("later", Void.class, (_) -> this.pending);
		Stream.of("news", "trace", "later").forEach((topic) -> awaitReceiver(this.client, topic, this.server));
	}

	@BeforeEach
	void reset() {
		this.spans.clear();
	}

	@AfterAll
	void stop() {
		this.applications.close();
	}

	@Test
	void listenerContinuesThePublishersTrace() throws InterruptedException {
		Observation.createNotStarted("caller", this.registry)
			.observe(() -> messages(this.client).topic("news", String.class).publish("hello"));
		SpanData producer = span("news publish", SpanKind.PRODUCER);
		assertThat(producer.getParentSpanId()).isEqualTo(span("caller", SpanKind.INTERNAL).getSpanId());
		assertThat(span("news process", SpanKind.CONSUMER).getParentSpanId()).isEqualTo(producer.getSpanId());
		assertThat(this.listenerTraces.take()).isEqualTo(producer.getTraceId());
	}

	@Test
	void handlerContinuesTheRequestersTrace() {
		ClusterReplies<String> result = messages(this.client).ask("trace", null, String.class, TIMEOUT).join();
		SpanData request = span("trace request", SpanKind.CLIENT);
		assertThat(result.replies().values()).containsExactly(request.getTraceId());
		assertThat(span("trace respond", SpanKind.SERVER).getParentSpanId()).isEqualTo(request.getSpanId());
	}

	@Test
	void callByKeyContinuesTheCallersTrace() {
		ShardedJob<String> clientJob = this.client.getBean(ClusterShards.class)
			.writeThrough("rooms", (key) -> key, (_, _) -> {
			});
		ShardedJob<String> serverJob = this.server.getBean(ClusterShards.class)
			.writeThrough("rooms", (key) -> key, (_, _) -> {
			});
		ShardedOperation<Void, String> trace = clientJob.handle("trace", Void.class, String.class,
				(_, _) -> "handled by the caller");
		serverJob.handle("trace", Void.class, String.class, (_, _) -> currentTrace());
		clientJob.ownership().withdraw();
		await().atMost(TIMEOUT).until(() -> serverJob.ownership().isMine("lobby"));
		String handlerTrace = Observation.createNotStarted("caller", this.registry)
			.observe(() -> trace.send("lobby", null, TIMEOUT).join());
		SpanData caller = span("caller", SpanKind.INTERNAL);
		SpanData request = span("rooms.trace request", SpanKind.CLIENT);
		assertThat(handlerTrace).isEqualTo(caller.getTraceId());
		assertThat(request.getParentSpanId()).isEqualTo(caller.getSpanId());
		assertThat(span("rooms.trace respond", SpanKind.SERVER).getParentSpanId()).isEqualTo(request.getSpanId());
	}

	@Test
	void bothSpansLastUntilTheReplyAndRecordItsFailure() {
		CompletableFuture<String> reply = messages(this.client).request(uri(this.server), "later", null, String.class,
				TIMEOUT);
		await().until(() -> this.pending.getNumberOfDependents() > 0);
		assertThat(this.spans).isEmpty();
		this.pending.completeExceptionally(new IOException("Expected by the test"));
		assertThat(span("later respond", SpanKind.SERVER).getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
		assertThat(span("later request", SpanKind.CLIENT).getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
		await().until(reply::isCompletedExceptionally);
	}

	@Test
	void messageWithMalformedTraceHeadersIsDelivered() throws InterruptedException {
		node(this.client).messages()
			.publish("news", Envelope.wrap("traceparent=%zz", "\"hello\"".getBytes(StandardCharsets.UTF_8)));
		assertThat(span("news process", SpanKind.CONSUMER).getTraceId()).isEqualTo(this.listenerTraces.take());
	}

	private String currentTrace() {
		return Objects.requireNonNull(this.tracer.currentSpan()).context().traceId();
	}

	private SpanData span(String name, SpanKind kind) {
		return await()
			.until(() -> this.spans.stream()
				.filter((span) -> span.getName().equals(name) && span.getKind() == kind)
				.findFirst(), (span) -> span.isPresent())
			.orElseThrow();
	}

	private ConfigurableApplicationContext startApplication() {
		return this.applications
			.start(new SpringApplicationBuilder(ClusterEventTracing.class, Sharding.class).web(WebApplicationType.NONE)
				.initializers((context) -> {
					context.getBeanFactory().registerSingleton("tracer", this.tracer);
					context.getBeanFactory().registerSingleton("observations", this.registry);
				}));
	}

	private Tracer createTracer() {
		SpanExporter exporter = new SpanExporter() {

			@Override
			public CompletableResultCode export(Collection<SpanData> finished) {
				MessageTracingTests.this.spans.addAll(finished);
				return CompletableResultCode.ofSuccess();
			}

			@Override
			public CompletableResultCode flush() {
				return CompletableResultCode.ofSuccess();
			}

			@Override
			public CompletableResultCode shutdown() {
				return CompletableResultCode.ofSuccess();
			}

		};
		var sdk = SdkTracerProvider.builder()
			.addSpanProcessor(SimpleSpanProcessor.create(exporter))
			.build()
			.get("test");
		Tracer bridge = new OtelTracer(sdk, new OtelCurrentTraceContext(), (_) -> {
		});
		Propagator propagator = new OtelPropagator(ContextPropagators.create(W3CTraceContextPropagator.getInstance()),
				sdk);
		this.registry.observationConfig()
			.observationHandler(new ObservationHandler.FirstMatchingCompositeObservationHandler(
					new PropagatingSenderTracingObservationHandler<>(bridge, propagator),
					new PropagatingReceiverTracingObservationHandler<>(bridge, propagator),
					new DefaultTracingObservationHandler(bridge)));
		return bridge;
	}

	@ImportAutoConfiguration(MembershipShardingAutoConfiguration.class)
	static class Sharding {

	}

}

package io.membership.benchmark.engine;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/** An engine in one of its {@linkplain BenchmarkedEngine#variants() variants}. */
record ConfiguredEngine(BenchmarkedEngine engine, EngineVariant variant) implements BenchmarkedEngine {

	@Override
	public String id() {
		return this.variant.idOf(this.engine.id());
	}

	@Override
	public String title() {
		return this.engine.title();
	}

	@Override
	public String setup() {
		return Objects.requireNonNull(this.engine.variants().get(this.variant));
	}

	@Override
	public Map<EngineVariant, String> variants() {
		return Map.of();
	}

	@Override
	public @Nullable String unavailableReason() {
		return this.engine.unavailableReason();
	}

	@Override
	public int nodesPerProcess() {
		return this.engine.nodesPerProcess();
	}

	@Override
	public boolean hasPayload() {
		return this.engine.hasPayload();
	}

	@Override
	public int timeoutFactor() {
		return this.engine.timeoutFactor();
	}

	@Override
	public BenchmarkProcessController launch(BenchmarkHost site, Consumer<String> lines) throws IOException {
		return this.engine.launch(new BenchmarkHost(site.prefix(), site.address(), site.seedAddress(), this.variant),
				lines);
	}

}

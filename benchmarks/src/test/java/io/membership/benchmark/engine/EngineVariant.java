package io.membership.benchmark.engine;

import java.util.Locale;

/** A way to configure a benchmarked engine, so that engines compete on equal terms. */
public enum EngineVariant {

	/** The engine's defaults for a local network, without encryption. */
	DEFAULTS,

	/** The defaults with a shared key. */
	ENCRYPTED,

	/** A failure timeout as close as possible to three seconds, which is ours. */
	TUNED;

	/** The environment variable that passes the variant to a node's process. */
	static final String VARIABLE = "ENGINE_VARIANT";

	/** Returns the variant of the nodes in this process. */
	static EngineVariant current() {
		return valueOf(System.getenv(VARIABLE));
	}

	/** Returns the ID of an engine in this variant. */
	public String idOf(String engine) {
		return (this == DEFAULTS) ? engine : engine + "-" + name().toLowerCase(Locale.ROOT);
	}

}

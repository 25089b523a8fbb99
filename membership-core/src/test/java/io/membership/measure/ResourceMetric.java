package io.membership.measure;

import java.util.Locale;

/**
 * The resource usage metrics of a process.
 */
enum ResourceMetric {

	/** Heap bytes in use after garbage collection. */
	HEAP("heap after collection, MB", 1e6, true),

	/**
	 * Live instances of engine classes, excluding {@link #KEPT}.
	 */
	OBJECTS("objects of the engine", 1, true),

	/**
	 * Live engine objects in bounded caches. Their growth is not a leak: the caches start
	 * empty and fill up to their limit as the node meets new members.
	 */
	KEPT("objects in tables with a limit", 1, false),

	/** Bytes in direct buffers. */
	DIRECT("direct memory, MB", 1e6, true),

	/**
	 * Loaded classes. The count grows for hours without a leak, because the JVM creates
	 * the class of a lambda only when a rare fault first runs that code.
	 */
	CLASSES("classes", 1, false),

	/**
	 * Metaspace bytes. Metaspace grows without new classes as methods are first run or
	 * profiled.
	 */
	METASPACE("metaspace, MB", 1e6, false),

	/** Live threads. */
	THREADS("threads", 1, true),

	/** Open file descriptors, including sockets. */
	FILES("file descriptors", 1, true),

	/**
	 * Bytes of JIT-compiled code. The value grows for hours, as rarely called methods
	 * reach the compile threshold.
	 */
	CODE("compiled code, MB", 1e6, false),

	/** Resident memory in bytes. The garbage collector decides when to release it. */
	RESIDENT("resident memory, MB", 1e6, false);

	private final String title;

	private final double unit;

	private final boolean leakChecked;

	ResourceMetric(String title, double unit, boolean leakChecked) {
		this.title = title;
		this.unit = unit;
		this.leakChecked = leakChecked;
	}

	/** Whether growth of this metric fails the soak test. */
	boolean isLeakChecked() {
		return this.leakChecked;
	}

	/** Returns the metric's key in samples. */
	String key() {
		return name().toLowerCase(Locale.ROOT);
	}

	String title() {
		return this.title;
	}

	/** Formats a value in the metric's display unit. */
	String format(double value) {
		return String.format(Locale.ROOT, (this.unit == 1) ? "%.0f" : "%.2f", value / this.unit);
	}

	/** Formats a signed change in the metric's display unit. */
	String formatChange(double change) {
		return String.format(Locale.ROOT, "%+.3f", change / this.unit + 0.0);
	}

}

package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import java.util.concurrent.atomic.AtomicBoolean;

import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/** One attempt of a load-balanced call, from the choice of its instance until its end. */
public final class Call {

	private final ServiceInstance instance;

	private final @Nullable String affinityKey;

	private final long startNanos;

	private final AtomicBoolean ended = new AtomicBoolean();

	Call(ServiceInstance instance, @Nullable String affinityKey, long startNanos) {
		this.instance = instance;
		this.affinityKey = affinityKey;
		this.startNanos = startNanos;
	}

	/** Returns the instance, possibly in a wrapper of the client. */
	public ServiceInstance instance() {
		return this.instance;
	}

	public @Nullable String affinityKey() {
		return this.affinityKey;
	}

	long startNanos() {
		return this.startNanos;
	}

	/**
	 * Returns {@code true} only once, because a response can race with a cancellation.
	 */
	boolean tryEnd() {
		return this.ended.compareAndSet(false, true);
	}

}

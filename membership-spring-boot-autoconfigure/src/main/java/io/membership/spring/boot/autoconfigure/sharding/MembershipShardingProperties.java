package io.membership.spring.boot.autoconfigure.sharding;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.convert.DurationUnit;

/** Configuration properties for the keys that sharded jobs keep in memory. */
@ConfigurationProperties(MembershipShardingProperties.PREFIX)
public class MembershipShardingProperties {

	static final String PREFIX = "membership.sharding";

	/**
	 * Time without a call after which the state of a key is dropped. If a duration suffix
	 * is not specified, seconds are used.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration idleTimeout = Duration.ofMinutes(2);

	/**
	 * Number of keys that each sharded job keeps in this instance's memory. Above it, the
	 * least recently used keys are dropped.
	 */
	private int maxKeys = 100_000;

	/**
	 * Number of handlers that each sharded job runs at a time on this instance. The calls
	 * that those handlers send are admitted beyond it.
	 */
	private int maxRunningHandlers = 200;

	/**
	 * Time within which a write-behind job saves a changed key. If a duration suffix is
	 * not specified, seconds are used.
	 */
	@DurationUnit(ChronoUnit.SECONDS)
	private Duration writeBehindDelay = Duration.ofSeconds(5);

	public Duration getIdleTimeout() {
		return this.idleTimeout;
	}

	public void setIdleTimeout(Duration idleTimeout) {
		this.idleTimeout = idleTimeout;
	}

	public int getMaxKeys() {
		return this.maxKeys;
	}

	public void setMaxKeys(int maxKeys) {
		this.maxKeys = maxKeys;
	}

	public int getMaxRunningHandlers() {
		return this.maxRunningHandlers;
	}

	public void setMaxRunningHandlers(int maxRunningHandlers) {
		this.maxRunningHandlers = maxRunningHandlers;
	}

	public Duration getWriteBehindDelay() {
		return this.writeBehindDelay;
	}

	public void setWriteBehindDelay(Duration writeBehindDelay) {
		this.writeBehindDelay = writeBehindDelay;
	}

}

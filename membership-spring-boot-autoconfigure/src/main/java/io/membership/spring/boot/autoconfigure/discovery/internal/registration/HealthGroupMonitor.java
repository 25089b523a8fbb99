package io.membership.spring.boot.autoconfigure.discovery.internal.registration;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.membership.InvalidPayloadException;
import io.membership.Membership;
import io.membership.spring.boot.autoconfigure.discovery.internal.metadata.HealthEntry;
import io.membership.spring.boot.autoconfigure.internal.BeforeOrAfterNodeLifecycle;
import io.membership.spring.boot.autoconfigure.internal.MemoizingSupplier;
import io.membership.spring.boot.autoconfigure.internal.advice.SharedAdvice;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;

/**
 * Checks a health group periodically, and publishes the result in a {@link HealthEntry}.
 * <p>
 * A failed check takes effect at once. A recovery takes effect after a hold time, which
 * doubles while the group keeps failing again. A flapping indicator thus causes at most
 * two updates per minute. Each check has its own thread, because it may hang.
 * Thread-safe.
 */
public final class HealthGroupMonitor extends BeforeOrAfterNodeLifecycle
		implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

	static final Duration INTERVAL = Duration.ofSeconds(2);

	static final Duration TIMEOUT = Duration.ofSeconds(5);

	static final Duration MAX_HOLD_TIME = Duration.ofMinutes(1);

	/** A check is not interrupted, because that can close a database's files. */
	static final int MAX_RUNNING_CHECKS = 4;

	/**
	 * A group is often down for a moment at startup, for example until the application is
	 * ready.
	 */
	private static final int FIRST_CHECKS_BEFORE_WARNING = 5;

	private static final Logger logger = LoggerFactory.getLogger(HealthGroupMonitor.class);

	private final Membership membership;

	private final String group;

	private final Supplier<BooleanSupplier> check;

	private final Function<Duration, Executor> delayedExecutor;

	private final LongSupplier nanoTime;

	/** The number of the check whose result is awaited. Any other result is outdated. */
	private long currentCheck;

	private int runningChecks;

	private boolean isUp;

	private boolean hasBeenUp;

	private long failedFirstChecks;

	/** When the group was last down, or when its recovery was published. */
	private long sinceNanos;

	private Duration holdTime = Duration.ZERO;

	public HealthGroupMonitor(Membership membership, String group, Supplier<BooleanSupplier> checkFactory,
			Function<Duration, Executor> delayedExecutor, LongSupplier nanoTime, int membershipPhase) {
		super(phaseBefore(membershipPhase));
		this.membership = membership;
		this.group = group;
		this.check = new MemoizingSupplier<>(checkFactory);
		this.delayedExecutor = delayedExecutor;
		this.nanoTime = nanoTime;
	}

	/** The instance counts as down until its first check has succeeded. */
	@Override
	public void start() {
		BooleanSupplier _ = this.check.get();
		synchronized (this) {
			try {
				HealthEntry.publish(this.membership, this.isUp);
			}
			catch (InvalidPayloadException ex) {
				throw new InvalidMembershipPropertyException(HealthGroupCheck.PROPERTY, this.group,
						String.valueOf(ex.getMessage()), SharedAdvice.SHORTEN_METADATA);
			}
			setRunning(true);
			scheduleCheck(Duration.ZERO);
		}
	}

	@Override
	public synchronized void stop() {
		setRunning(false);
		this.currentCheck++;
	}

	/**
	 * The group may include the readiness, so an instance that is starting checks again.
	 */
	@Override
	public synchronized void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
		if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC && isRunning() && !this.hasBeenUp) {
			scheduleCheck(Duration.ofMillis(50));
		}
	}

	private void scheduleCheck(Duration delay) {
		long number = this.currentCheck + 1;
		this.delayedExecutor.apply(delay).execute(() -> runCheck(number));
		// If the scheduling fails, the repetition of the current check must still count
		this.currentCheck = number;
	}

	private void runCheck(long number) {
		if (!tryBegin(number)) {
			return;
		}
		String problem = "the check has failed";
		try {
			problem = this.check.get().getAsBoolean() ? null : "the group is down";
		}
		catch (RuntimeException ex) {
			problem = "the check has thrown " + ex.getClass().getName();
		}
		finally {
			synchronized (this) {
				this.runningChecks--;
				onResult(number, problem);
			}
		}
	}

	private synchronized boolean tryBegin(long number) {
		if (number != this.currentCheck) {
			return false;
		}
		if (this.runningChecks == MAX_RUNNING_CHECKS) {
			onResult(number, "earlier checks still hang");
			return false;
		}
		this.delayedExecutor.apply(TIMEOUT)
			.execute(() -> onResult(number, "the check takes longer than " + TIMEOUT.toSeconds() + " s"));
		this.runningChecks++;
		return true;
	}

	private synchronized void onResult(long number, @Nullable String problem) {
		if (number != this.currentCheck) {
			return;
		}
		scheduleCheck(INTERVAL);
		long now = this.nanoTime.getAsLong();
		if (problem != null) {
			onDown(problem, now);
		}
		else if (!this.isUp && (!this.hasBeenUp || now - this.sinceNanos >= this.holdTime.toNanos())) {
			logger.info("This instance accepts calls, because its health group is up: group={}", this.group);
			this.hasBeenUp = true;
			this.sinceNanos = now;
			publish(true);
		}
	}

	private void onDown(String problem, long now) {
		if (this.isUp) {
			boolean isFlapping = now - this.sinceNanos < 2 * MAX_HOLD_TIME.toNanos() && !this.holdTime.isZero();
			Duration doubled = this.holdTime.multipliedBy(2);
			this.holdTime = !isFlapping ? INTERVAL : ((doubled.compareTo(MAX_HOLD_TIME) < 0) ? doubled : MAX_HOLD_TIME);
			logger.warn(
					"This instance is withdrawn from service discovery, because {}: group={}. It returns when the group has been up for {} s.",
					problem, this.group, this.holdTime.toSeconds());
			publish(false);
		}
		else if (!this.hasBeenUp && ++this.failedFirstChecks == FIRST_CHECKS_BEFORE_WARNING) {
			logger.warn(
					"This instance has been hidden from service discovery since its start, because {}: group={}. Check the indicators at /actuator/health/{}.",
					problem, this.group, this.group);
		}
		this.sinceNanos = now;
	}

	private void publish(boolean up) {
		HealthEntry.publish(this.membership, up);
		this.isUp = up;
	}

}

package io.membership.spring.boot.autoconfigure.discovery.internal.calls;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettings;
import io.membership.spring.boot.autoconfigure.discovery.internal.settings.ServiceSettingsLookup;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;

/**
 * Follows each load-balanced call, and passes its {@link CallOutcome} to the
 * {@link InstanceLoadTracker} and a {@link CallListener}. Spring Cloud does not report
 * the cancellation of a reactive call, so {@link WebClientFilterDecorator} and
 * {@link GatewayCancellationReporter} do. Thread-safe.
 */
public final class CallTracker implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

	/**
	 * The attribute of a repeated {@code WebClient} request with the
	 * {@link ServiceInstance} on which the first attempt has failed.
	 */
	public static final String FAILED_INSTANCE = "io.membership.failedInstance";

	/** The exchange attribute with the latest call of a reactive gateway. */
	static final String GATEWAY_CALL = Call.class.getName();

	/**
	 * A cancellation is late after this multiple of the other instances' response time.
	 */
	private static final double LONG_WAIT_FACTOR = 2;

	/** Added to that limit, because a pause of the caller delays any call so much. */
	private static final double LONG_WAIT_MARGIN_MILLIS = 50;

	private final WeakIdentityMap<Request<?>, Call> calls = new WeakIdentityMap<>();

	/** Passes a call from Spring Cloud's {@code WebClient} filter to the next filter. */
	private static final ThreadLocal<WeakReference<Call>> startedOnThisThread = new ThreadLocal<>();

	private final Map<ServiceSettings.Affinity, AffinityKeyExtractor> keyExtractors = new ConcurrentHashMap<>();

	private final ServiceSettingsLookup settings;

	private final InstanceLoadTracker loads;

	private final @Nullable CallListener listener;

	public CallTracker(ServiceSettingsLookup settings, InstanceLoadTracker loads, @Nullable CallListener listener) {
		this.settings = settings;
		this.loads = loads;
		this.listener = listener;
	}

	@Override
	public void onStart(Request<Object> request) {
		// No instance has been chosen yet
	}

	@Override
	public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
		ServiceInstance instance = response.getServer();
		if (instance == null) {
			return;
		}
		String key = this.keyExtractors.computeIfAbsent(settingsOf(instance).affinity(), AffinityKeyExtractor::new)
			.extract(request);
		Call call = new Call(instance, key, this.loads.nanoTime());
		this.calls.put(request, call);
		startedOnThisThread.set(new WeakReference<>(call));
		Map<String, Object> exchange = GatewayAttributes.ofWebFlux(request.getContext());
		// A gateway that retries has given up its previous attempt
		if (exchange != null && exchange.put(GATEWAY_CALL, call) instanceof Call previous) {
			onCancelled(previous);
		}
		this.loads.of(instance).onCallStart(call.startNanos());
		if (this.listener != null) {
			this.listener.onCallStart(call);
		}
	}

	/** Returns the call that this thread has just started, and forgets it. */
	@Nullable Call takeStartedCall() {
		WeakReference<Call> started = startedOnThisThread.get();
		startedOnThisThread.remove();
		return (started != null) ? started.get() : null;
	}

	@Override
	public void onComplete(CompletionContext<Object, ServiceInstance, Object> report) {
		Request<Object> request = report.getLoadBalancerRequest();
		Call call = (request != null) ? this.calls.remove(request) : null;
		if (call == null) {
			return;
		}
		ServiceSettings.OutlierDetection detection = Objects.requireNonNullElse(
				settingsOf(call.instance()).outlierDetection(), ServiceSettings.OutlierDetection.DEFAULTS);
		end(call, CallOutcome.of(report, detection.failureStatuses()), CallOutcome.statusOf(report) != null,
				report.getThrowable());
	}

	/** Ends a call that has been cancelled, unless it has already ended. */
	void onCancelled(Call call) {
		end(call, CallOutcome.CANCELLED, false, null);
	}

	private void end(Call call, CallOutcome reported, boolean hasStatus, @Nullable Throwable error) {
		if (!call.tryEnd()) {
			return;
		}
		long now = this.loads.nanoTime();
		double millis = Math.max(0, now - call.startNanos()) / 1e6;
		CallOutcome outcome = reported;
		if (reported == CallOutcome.CANCELLED) {
			double elsewhere = this.loads.latencyMillisElsewhere(call.instance());
			if (millis > LONG_WAIT_FACTOR * elsewhere + LONG_WAIT_MARGIN_MILLIS) {
				outcome = CallOutcome.FAILURE;
			}
			else {
				// The instance must not keep looking faster than the others, nor look
				// slower
				millis = Double.isNaN(elsewhere) ? 0 : Math.min(millis, elsewhere);
			}
		}
		this.loads.of(call.instance()).onCallEnd(call.startNanos(), now, outcome, millis);
		if (this.listener != null) {
			this.listener.onCallEnd(call, outcome, hasStatus || outcome == CallOutcome.UNKNOWN, error);
		}
	}

	private ServiceSettings settingsOf(ServiceInstance instance) {
		return this.settings.of(Objects.requireNonNullElse(instance.getServiceId(), ""));
	}

}

package io.membership.spring.boot.autoconfigure.ownership;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import io.membership.spring.boot.autoconfigure.internal.CurrentTransaction;
import io.membership.spring.boot.autoconfigure.internal.SkippableMethodPostProcessor;
import io.membership.spring.boot.autoconfigure.internal.trace.ClusterEventTracing;
import io.micrometer.observation.Observation;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.context.event.EventListener;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/**
 * Runs an {@code @OwnerOnly} method only on the instance that owns its job. At startup, a
 * call waits until the owner is known. Reactive subscriptions and event listeners wait on
 * a background thread. Other calls block the calling thread, unless that thread must not
 * block.
 */
final class OwnerOnlyInterceptor implements MethodInterceptor {

	private static final Logger logger = LoggerFactory.getLogger(OwnerOnlyInterceptor.class);

	private static final String KIND = "owner-only";

	private static final boolean REACTOR_PRESENT = ClassUtils.isPresent("reactor.core.scheduler.Schedulers",
			OwnerOnlyInterceptor.class.getClassLoader());

	private static final boolean REACTIVE_STREAMS_PRESENT = ClassUtils.isPresent("org.reactivestreams.Publisher",
			OwnerOnlyInterceptor.class.getClassLoader());

	private final Supplier<OwnerOnlyJobRegistry> registrySupplier;

	private final Function<Method, String> names;

	private final ClusterEventTracing tracing;

	/**
	 * Creates an interceptor.
	 * @param names resolves the job name of a method
	 */
	OwnerOnlyInterceptor(Supplier<OwnerOnlyJobRegistry> registrySupplier, Function<Method, String> names,
			ClusterEventTracing tracing) {
		this.registrySupplier = registrySupplier;
		this.names = names;
		this.tracing = tracing;
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Method method = SkippableMethodPostProcessor.method(invocation);
		OwnerOnlyJobRegistry registry = this.registrySupplier.get();
		String name = this.names.apply(method);
		RoleOwnershipTracker role = registry.role(name);
		OwnerOnlyStartupGate startupGate = role.startupGate();
		BooleanSupplier shouldRun = () -> registry.shouldRun(role, method);
		ReactiveAdapter adapter = REACTIVE_STREAMS_PRESENT
				? ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) : null;
		if (adapter != null && adapter.getDescriptor().isDeferred()) {
			return ReactiveSupport.checkOnSubscribe(startupGate, shouldRun, adapter, invocation.proceed(), this.tracing,
					name);
		}
		if (startupGate.shouldWait()) {
			// Never postpone a listener inside a transaction. On the background thread it
			// would run outside the transaction, and even after a rollback.
			if (isListener(method) && !CurrentTransaction.exists()) {
				if (startupGate
					.postpone(this.tracing.propagateContext(() -> proceedInBackground(shouldRun, name, invocation)))) {
					return null;
				}
			}
			else if (mayBlock()) {
				startupGate.await();
			}
		}
		return shouldRun.getAsBoolean() ? proceed(name, invocation) : null;
	}

	private @Nullable Object proceed(String name, MethodInvocation invocation) throws Throwable {
		AtomicReference<@Nullable Object> result = new AtomicReference<>();
		this.tracing.observeJob(KIND, name, () -> result.set(invocation.proceed()));
		return result.get();
	}

	/** Returns whether the method is an event listener without a return value. */
	private static boolean isListener(Method method) {
		return method.getReturnType() == void.class && (AnnotatedElementUtils.hasAnnotation(method, EventListener.class)
				|| method.getName().equals("onApplicationEvent"));
	}

	/**
	 * Returns {@code false} on event loops and on the node's own threads, where blocking
	 * would delay other listeners.
	 */
	private static boolean mayBlock() {
		return !Thread.currentThread().getName().startsWith("membership-")
				&& !(REACTOR_PRESENT && Schedulers.isInNonBlockingThread());
	}

	private void proceedInBackground(BooleanSupplier shouldRun, String name, MethodInvocation invocation) {
		try {
			if (shouldRun.getAsBoolean()) {
				proceed(name, invocation);
			}
		}
		catch (Throwable ex) {
			logger.error("An @OwnerOnly event listener threw an exception: {}", invocation.getMethod(), ex);
		}
	}

	/**
	 * Defers the ownership check of a reactive method until subscription. Spring calls a
	 * scheduled reactive method once, and subscribes to the result for each run.
	 */
	private static final class ReactiveSupport {

		/**
		 * The name of Reactor's {@code Mono} class. A class literal cannot be used,
		 * because Reactor is optional.
		 */
		private static final String MONO = "reactor.core.publisher.Mono";

		private static final String OBSERVATION = "micrometer.observation";

		private static final Subscription EMPTY_SUBSCRIPTION = new Subscription() {

			@Override
			public void request(long count) {
			}

			@Override
			public void cancel() {
			}

		};

		private ReactiveSupport() {
		}

		static @Nullable Object checkOnSubscribe(OwnerOnlyStartupGate startupGate, BooleanSupplier shouldRun,
				ReactiveAdapter adapter, @Nullable Object result, ClusterEventTracing tracing, String name) {
			if (result == null) {
				return null;
			}
			Publisher<Object> publisher = adapter.toPublisher(result);
			Publisher<Object> checked = (subscriber) -> {
				if (shouldRun.getAsBoolean()) {
					Publisher<Object> source = (REACTOR_PRESENT && tracing.isEnabled())
							? observed(publisher, tracing.createJobObservation(KIND, name)) : publisher;
					source.subscribe(subscriber);
				}
				else {
					subscriber.onSubscribe(EMPTY_SUBSCRIPTION);
					subscriber.onComplete();
				}
			};
			Publisher<Object> gated = (subscriber) -> {
				if (!startupGate.postpone(tracing.propagateContext(() -> checked.subscribe(subscriber)))) {
					checked.subscribe(subscriber);
				}
			};
			// Mono.from() would cancel the method's Mono as soon as it emits a value
			return MONO.equals(adapter.getReactiveType().getName()) ? Mono.fromDirect(gated)
					: adapter.fromPublisher(gated);
		}

		/**
		 * Observes each subscription. Reactor keeps the current observation in the
		 * subscriber's context, not in a thread-local.
		 */
		private static Publisher<Object> observed(Publisher<Object> source, Observation run) {
			return Flux.deferContextual((context) -> {
				context.<Observation>getOrEmpty(OBSERVATION).ifPresent(run::parentObservation);
				run.start();
				return Flux.from(source)
					.doOnError(run::error)
					.doFinally((signal) -> run.stop())
					.contextWrite((outer) -> outer.put(OBSERVATION, run));
			});
		}

	}

}

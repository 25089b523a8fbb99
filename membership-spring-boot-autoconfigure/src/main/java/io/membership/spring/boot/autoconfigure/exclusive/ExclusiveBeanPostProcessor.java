package io.membership.spring.boot.autoconfigure.exclusive;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

import io.membership.spring.boot.autoconfigure.internal.ExclusiveWorkSwitch;
import io.membership.spring.boot.autoconfigure.internal.WorkMethodPostProcessor;
import io.membership.spring.boot.exclusive.Exclusive;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.Assert;

/**
 * Proxies beans so that their {@link Exclusive} methods run under a lock. Startup fails
 * if such a method is unsupported or JDBC is missing.
 */
@SuppressWarnings("serial")
final class ExclusiveBeanPostProcessor extends WorkMethodPostProcessor<Exclusive> {

	private final ConfigurableListableBeanFactory beans;

	private final ScheduledMethods scheduled;

	/** The jobs of scheduled methods, by proxy and method. */
	private final Map<List<Object>, Job> jobs = new ConcurrentHashMap<>();

	private final Map<Method, RetryPolicy> policies = new ConcurrentHashMap<>();

	private volatile @Nullable JdbcExclusiveWork work;

	ExclusiveBeanPostProcessor(ConfigurableListableBeanFactory beans) {
		super(Exclusive.class, Exclusive::value);
		this.beans = beans;
		this.scheduled = new ScheduledMethods(beans);
		intercept(this::invoke);
	}

	@Override
	protected void found(Method method, Object proxy, String beanName) {
		Assert.state(this.beans.getBeanNamesForType(ExclusiveWorkSwitch.class, true, false).length > 0,
				() -> "@Exclusive on " + method
						+ " needs a database. Add org.springframework.boot:spring-boot-starter-jdbc and a driver.");
		Assert.state(
				Future.class.isAssignableFrom(method.getReturnType())
						|| ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) == null,
				() -> "@Exclusive does not support the reactive method " + method
						+ ", because its work begins after it has returned. Do the work on the calling thread.");
		Assert.state(annotation(method).retries() >= 0, () -> "@Exclusive on " + method + " has retries = "
				+ annotation(method).retries() + ". Use 0 or more.");
		Assert.state(annotation(method).catchUp() || !annotation(method).resumable(), () -> "@Exclusive on " + method
				+ " is resumable, but catchUp = false forbids repeating a run. Remove one of the two attributes.");
		String name = WorkState.checkName(name(method));
		List<Scheduled> annotations = this.scheduled.annotations(method);
		// Register only the locks of scheduled methods now. Other locks are registered at
		// their first call, so that a process does not hold a lock that it never uses.
		if (!annotations.isEmpty()) {
			work().registry().work(name);
			addJob(name, method, proxy, beanName, annotations);
		}
		work().participate();
	}

	private void addJob(String name, Method method, Object proxy, String beanName, List<Scheduled> annotations) {
		boolean isAsync = AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(AopUtils.getTargetClass(proxy), Async.class);
		Schedule schedule = isAsync ? null : this.scheduled.schedule(annotations, work().databaseClock());
		if (schedule == null) {
			Assert.state(!annotation(method).catchUp() || annotations.stream().noneMatch(this.scheduled::isCron),
					() -> "@Exclusive cannot match the calls of " + method + " to its cron times, because the method is"
							+ " @Async or also has another schedule. Remove one of them, or set catchUp = false.");
			return;
		}
		Runnable task = new ScheduledMethodRunnable(proxy, AopUtils.selectInvocableMethod(method, proxy.getClass()),
				annotations.get(0).scheduler(), work().scheduler()::observationRegistry);
		JobDefinition definition = JobDefinition.ofMethod(name, beanName + "." + method.getName(), schedule, task);
		this.jobs.put(List.of(new Identity(proxy), method), work().registry().job(definition, policy(method)));
	}

	private RetryPolicy policy(Method method) {
		return this.policies.computeIfAbsent(method, (key) -> RetryPolicy.of(annotation(key)));
	}

	/**
	 * Runs or skips an intercepted call. A direct call by the application has no trigger
	 * time, so it is never skipped as a duplicate.
	 */
	private @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Method method = method(invocation);
		String name = name(method);
		Job job = this.jobs.get(List.of(new Identity(((ProxyMethodInvocation) invocation).getProxy()), method));
		JdbcExclusiveWork work = work();
		ScheduledFrames frames = (job != null || work.scheduler().uptime() >= 0) ? ScheduledFrames.onThisThread()
				: null;
		JobCall call = (job != null && frames != null && frames.calls(method, ExclusiveBeanPostProcessor.class))
				? JobCall.of(job, policy(method)) : work.call(name, frames,
						method.getDeclaringClass().getSimpleName() + "." + method.getName(), policy(method));
		AtomicReference<@Nullable Object> result = new AtomicReference<>();
		work.run(work.registry().work(name), call, (lease) -> result.set(invocation.proceed()));
		return result.get();
	}

	private JdbcExclusiveWork work() {
		JdbcExclusiveWork found = this.work;
		if (found == null) {
			found = this.beans.getBean(JdbcExclusiveWork.class);
			this.work = found;
		}
		return found;
	}

	/**
	 * Compares beans by identity, regardless of how their proxies implement {@code
	 * equals}.
	 */
	private record Identity(Object bean) {

		@Override
		public boolean equals(@Nullable Object other) {
			return other instanceof Identity identity && identity.bean == this.bean;
		}

		@Override
		public int hashCode() {
			return System.identityHashCode(this.bean);
		}

	}

}

package io.membership.spring.boot.autoconfigure.internal.exclusive.integration;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

import io.membership.spring.boot.autoconfigure.internal.LockAcquisitionSwitch;
import io.membership.spring.boot.autoconfigure.internal.SkippableMethodPostProcessor;
import io.membership.spring.boot.autoconfigure.internal.exclusive.job.ExclusiveJob;
import io.membership.spring.boot.autoconfigure.internal.exclusive.job.JobCall;
import io.membership.spring.boot.autoconfigure.internal.exclusive.job.LocalLockState;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.InterruptedRunPolicy;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobDefinition;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.JobSchedule;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.ScheduledAnnotationParser;
import io.membership.spring.boot.autoconfigure.internal.exclusive.schedule.ScheduledCallStack;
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
public final class ExclusiveBeanPostProcessor extends SkippableMethodPostProcessor<Exclusive> {

	private final ConfigurableListableBeanFactory beans;

	private final ScheduledAnnotationParser annotationParser;

	/** The jobs of scheduled methods, by proxy and method. */
	private final Map<List<Object>, ExclusiveJob> jobs = new ConcurrentHashMap<>();

	private final Map<Method, InterruptedRunPolicy> policies = new ConcurrentHashMap<>();

	private volatile @Nullable JdbcExclusiveWork exclusiveWork;

	public ExclusiveBeanPostProcessor(ConfigurableListableBeanFactory beans) {
		super(Exclusive.class, Exclusive::value);
		this.beans = beans;
		this.annotationParser = new ScheduledAnnotationParser(beans);
		setInterceptor(this::invoke);
	}

	@Override
	protected void onAnnotatedMethod(Method method, Object proxy, String beanName) {
		Assert.state(this.beans.getBeanNamesForType(LockAcquisitionSwitch.class, true, false).length > 0,
				() -> "@Exclusive on " + method
						+ " needs a database. Add org.springframework.boot:spring-boot-starter-jdbc and a driver.");
		Assert.state(
				Future.class.isAssignableFrom(method.getReturnType())
						|| ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) == null,
				() -> "@Exclusive does not support the reactive method " + method
						+ ". A reactive method returns before its work begins, so the lock would not protect that "
						+ "work. Do the work on the calling thread.");
		Assert.state(annotation(method).retries() >= 0, () -> "@Exclusive on " + method + " has retries = "
				+ annotation(method).retries() + ". Use 0 or more.");
		Assert.state(annotation(method).catchUp() || !annotation(method).resumable(),
				() -> "@Exclusive on " + method
						+ " cannot combine resumable = true with catchUp = false, because catchUp = false prevents "
						+ "an interrupted run from being repeated. Remove one of the two attributes.");
		String name = LocalLockState.checkName(name(method));
		List<Scheduled> annotations = this.annotationParser.annotations(method);
		// Register only the locks of scheduled methods now. Other locks are registered at
		// their first call, so that a process does not hold a lock that it never uses.
		if (!annotations.isEmpty()) {
			exclusiveWork().registry().lock(name);
			addJob(name, method, proxy, beanName, annotations);
		}
		exclusiveWork().ensureCoordinator();
	}

	private void addJob(String name, Method method, Object proxy, String beanName, List<Scheduled> annotations) {
		boolean isAsync = AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(AopUtils.getTargetClass(proxy), Async.class);
		JobSchedule schedule = isAsync ? null
				: this.annotationParser.schedule(annotations, exclusiveWork().databaseClock());
		if (schedule == null) {
			Assert.state(!annotation(method).catchUp() || annotations.stream().noneMatch(this.annotationParser::isCron),
					() -> "@Exclusive cannot catch up on missed cron runs of " + method
							+ ", because the method is @Async or has more than one schedule. Remove @Async or the extra"
							+ " schedule, or set catchUp = false.");
			return;
		}
		Runnable task = new ScheduledMethodRunnable(proxy, AopUtils.selectInvocableMethod(method, proxy.getClass()),
				annotations.get(0).scheduler(), exclusiveWork().scheduler()::observationRegistry);
		JobDefinition definition = JobDefinition.ofMethod(name, beanName + "." + method.getName(), schedule, task);
		this.jobs.put(List.of(new BeanIdentity(proxy), method),
				exclusiveWork().registry().job(definition, policy(method)));
	}

	private InterruptedRunPolicy policy(Method method) {
		return this.policies.computeIfAbsent(method, (key) -> InterruptedRunPolicy.of(annotation(key)));
	}

	/**
	 * Runs or skips an intercepted call. The call is skipped if this instance does not
	 * hold the lock. A call by the scheduler is also skipped if some instance has already
	 * run the job for the same scheduled time.
	 */
	private @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Method method = method(invocation);
		String name = name(method);
		ExclusiveJob job = this.jobs
			.get(List.of(new BeanIdentity(((ProxyMethodInvocation) invocation).getProxy()), method));
		JdbcExclusiveWork exclusiveWork = exclusiveWork();
		ScheduledCallStack callStack = (job != null || exclusiveWork.scheduler().uptimeMillis() >= 0)
				? ScheduledCallStack.onThisThread() : null;
		JobCall call = (job != null && callStack != null
				&& callStack.callsDirectly(method, ExclusiveBeanPostProcessor.class)) ? JobCall.of(job, policy(method))
						: exclusiveWork.describeCall(name, callStack,
								method.getDeclaringClass().getSimpleName() + "." + method.getName(), policy(method));
		AtomicReference<@Nullable Object> result = new AtomicReference<>();
		exclusiveWork.run(exclusiveWork.registry().lock(name), call, (lease) -> result.set(invocation.proceed()));
		return result.get();
	}

	private JdbcExclusiveWork exclusiveWork() {
		JdbcExclusiveWork found = this.exclusiveWork;
		if (found == null) {
			found = this.beans.getBean(JdbcExclusiveWork.class);
			this.exclusiveWork = found;
		}
		return found;
	}

	/**
	 * Compares beans by identity, regardless of how their proxies implement {@code
	 * equals}.
	 */
	private record BeanIdentity(Object bean) {

		@Override
		public boolean equals(@Nullable Object other) {
			return other instanceof BeanIdentity identity && identity.bean == this.bean;
		}

		@Override
		public int hashCode() {
			return System.identityHashCode(this.bean);
		}

	}

}

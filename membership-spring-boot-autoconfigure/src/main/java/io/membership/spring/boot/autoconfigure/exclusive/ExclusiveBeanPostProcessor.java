package io.membership.spring.boot.autoconfigure.exclusive;

import java.lang.reflect.Method;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.membership.spring.boot.autoconfigure.internal.ExclusiveWorkSwitch;
import io.membership.spring.boot.autoconfigure.internal.WorkMethodPostProcessor;
import io.membership.spring.boot.exclusive.Exclusive;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Lets {@link Exclusive} methods run as exclusive work. It is there without JDBC too, and
 * refuses them then.
 */
@SuppressWarnings("serial")
final class ExclusiveBeanPostProcessor extends WorkMethodPostProcessor<Exclusive> {

	private final ConfigurableListableBeanFactory beans;

	private final Map<List<Object>, CronJob> jobs = new ConcurrentHashMap<>();

	private volatile @Nullable JdbcExclusiveWork work;

	ExclusiveBeanPostProcessor(ConfigurableListableBeanFactory beans) {
		super(Exclusive.class, Exclusive::value);
		this.beans = beans;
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
				() -> "@Exclusive cannot guard " + method
						+ ", whose work begins after it has returned. Do the work on the thread of the call.");
		String name = WorkState.checkName(name(method));
		List<Scheduled> schedules = schedules(method);
		// Other work is offered at its first call: a process must not hold what it never
		// runs
		if (!schedules.isEmpty()) {
			WorkState duty = work().duty(name);
			List<CronTimes.Zoned> crons = schedules.stream()
				.filter((schedule) -> !resolve(schedule.cron()).isEmpty())
				.map(this::cron)
				.toList();
			if (!crons.isEmpty()) {
				addJob(duty, method, proxy, beanName, new CronTimes(crons), crons.size() == schedules.size());
			}
		}
		work().participate();
	}

	private void addJob(WorkState duty, Method method, Object proxy, String beanName, CronTimes times,
			boolean isOnlyCron) {
		boolean catchUp = annotation(method).catchUp();
		if (!isOnlyCron || AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(AopUtils.getTargetClass(proxy), Async.class)) {
			Assert.state(!catchUp,
					() -> "@Exclusive cannot tell which calls of " + method
							+ " are those of its cron expression, because it is"
							+ " @Async or has another schedule too. Change that, or set catchUp = false.");
			return;
		}
		Runnable call = new ScheduledMethodRunnable(proxy, AopUtils.selectInvocableMethod(method, proxy.getClass()));
		this.jobs.put(List.of(new Identity(proxy), method),
				duty.add(new CronJob(duty.name() + " " + beanName + "." + method.getName(), times, Clock.systemUTC(),
						catchUp ? call : null)));
	}

	/** Returns those that are in effect. */
	private List<Scheduled> schedules(Method method) {
		if (!this.beans.containsLocalBean(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)) {
			return List.of();
		}
		return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
			.stream()
			.filter((schedule) -> !resolve(schedule.cron()).equals(Scheduled.CRON_DISABLED))
			.toList();
	}

	private CronTimes.Zoned cron(Scheduled schedule) {
		String zone = resolve(schedule.zone());
		return new CronTimes.Zoned(CronExpression.parse(resolve(schedule.cron())),
				zone.isEmpty() ? ZoneId.systemDefault() : StringUtils.parseTimeZoneString(zone).toZoneId());
	}

	private String resolve(String text) {
		return Objects.requireNonNullElse(new EmbeddedValueResolver(this.beans).resolveStringValue(text), "");
	}

	private @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		Method method = method(invocation);
		CronJob job = this.jobs.get(List.of(new Identity(((ProxyMethodInvocation) invocation).getProxy()), method));
		AtomicReference<@Nullable Object> result = new AtomicReference<>();
		JdbcExclusiveWork work = work();
		work.run(work.duty(name(method)), (job != null) ? job.turn(isCalledByScheduler(method)) : null,
				(lease) -> result.set(invocation.proceed()));
		return result.get();
	}

	/**
	 * Spring tells a method in no other way. A call by the application is no repetition,
	 * and must not be skipped as one.
	 */
	private static boolean isCalledByScheduler(Method method) {
		List<StackWalker.StackFrame> frames = StackWalker.getInstance().walk(Stream::toList);
		for (int i = 1; i < frames.size(); i++) {
			if (frames.get(i).getClassName().equals(ScheduledMethodRunnable.class.getName())) {
				StackWalker.StackFrame called = frames.get(i - 1);
				return called.getMethodName().equals(method.getName()) && frames.subList(0, i)
					.stream()
					.filter((frame) -> frame.getMethodName().equals(method.getName()))
					.allMatch(ExclusiveBeanPostProcessor::isPlumbing);
			}
		}
		return false;
	}

	private static boolean isPlumbing(StackWalker.StackFrame frame) {
		String type = frame.getClassName();
		return type.contains(ClassUtils.CGLIB_CLASS_SEPARATOR) || type.contains("$Proxy")
				|| type.startsWith("org.springframework.") || type.equals(ExclusiveBeanPostProcessor.class.getName());
	}

	private JdbcExclusiveWork work() {
		JdbcExclusiveWork found = this.work;
		if (found == null) {
			found = this.beans.getBean(JdbcExclusiveWork.class);
			this.work = found;
		}
		return found;
	}

	/** Tells beans of one class apart, whatever their proxies take for equal. */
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

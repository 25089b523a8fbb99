package io.membership.spring.boot.autoconfigure.node.internal;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.membership.Membership;
import io.membership.node.NodeEngine;
import io.membership.spring.boot.autoconfigure.internal.NodeState;
import io.membership.spring.boot.autoconfigure.internal.ScheduledAnnotationReader;
import io.membership.spring.boot.autoconfigure.internal.property.InvalidMembershipPropertyException;
import io.membership.spring.boot.autoconfigure.internal.property.MembershipPropertyBinder;
import io.membership.spring.boot.ownership.OwnerOnly;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Fails the startup on a container platform if the node is confined to loopback, and the
 * application is wrong without its replicas. A pod cannot know whether it has replicas,
 * but even a single one has two pods during a deployment. Exclusive jobs do not count,
 * because the database guards them.
 */
public final class LonePodCheck {

	private static final String LIBRARY_PREFIX = "membership.";

	/**
	 * A variable that each platform always sets, by the name of its
	 * {@link CloudPlatform}. Spring Boot's detection alone is too wide. For example, it
	 * takes any pair like {@code PAYMENT_SERVICE_HOST} and {@code PAYMENT_SERVICE_PORT}
	 * for Kubernetes.
	 */
	private static final Map<String, String> PLATFORM_VARIABLES = Map.of("KUBERNETES", "KUBERNETES_SERVICE_HOST",
			"CLOUD_FOUNDRY", "VCAP_APPLICATION", "HEROKU", "DYNO", "SAP", "HC_LANDSCAPE", "NOMAD", "NOMAD_ALLOC_ID",
			"AZURE_APP_SERVICE", "WEBSITE_INSTANCE_ID", "AWS_ECS", "AWS_EXECUTION_ENV");

	private final Environment environment;

	private final ConfigurableListableBeanFactory beans;

	public LonePodCheck(Environment environment, ConfigurableListableBeanFactory beans) {
		this.environment = environment;
		this.beans = beans;
	}

	/** Checks a node that has just started, which a training run never does. */
	public void check(Membership node) {
		NodeEngine engine = NodeState.engine(node);
		if (engine == null || !engine.isConfinedToLoopback()) {
			return;
		}
		String evidence = findContainerPlatform();
		if (evidence == null || TestDetector.isInTest()) {
			return;
		}
		List<String> faults = new ArrayList<>();
		List<String> work = workToRun(engine);
		if (!work.isEmpty()) {
			faults.add("run the jobs and roles " + work);
		}
		List<String> caches = listedCaches();
		if (!caches.isEmpty()) {
			faults.add("miss the others' evictions from the caches " + caches);
		}
		if (!faults.isEmpty()) {
			throw new InvalidMembershipPropertyException("membership.encryption.key", null, evidence
					+ " shows that this instance runs on a container platform. "
					+ "Without a strong key, this node listens only on loopback, and cannot find the replicas in other "
					+ "containers. Each replica would " + String.join(", and ", faults),
					"Set a random 'membership.encryption.key' and 'membership.seeds'. If this instance is meant to be "
							+ "alone, also during a deployment, set 'membership.address=127.0.0.1'.");
		}
	}

	/** Names the setting that shows a container platform, if there is one. */
	private @Nullable String findContainerPlatform() {
		for (CloudPlatform platform : CloudPlatform.values()) {
			if (platform == CloudPlatform.NONE || !platform.isActive(this.environment)) {
				continue;
			}
			if (platform.isEnforced(this.environment)) {
				return "The property 'spring.main.cloud-platform'";
			}
			String variable = PLATFORM_VARIABLES.get(platform.name());
			if (variable != null && this.environment.containsProperty(variable)) {
				return "The environment variable " + variable;
			}
		}
		return null;
	}

	private List<String> workToRun(NodeEngine engine) {
		List<String> names = new ArrayList<>(engine.declinesWork() ? List.of() : engine.workNames());
		names.removeIf((name) -> name.startsWith(LIBRARY_PREFIX));
		if (!names.isEmpty()) {
			names.removeAll(jobsThatNeverRun());
		}
		return names;
	}

	/** Returns the owner-only jobs whose methods all have a schedule that is off. */
	private Set<String> jobsThatNeverRun() {
		Set<String> idle = new HashSet<>();
		Set<String> running = new HashSet<>();
		for (String bean : this.beans.getBeanDefinitionNames()) {
			Class<?> type = this.beans.getType(bean, false);
			if (type == null || !AnnotationUtils.isCandidateClass(type, OwnerOnly.class)) {
				continue;
			}
			for (Method method : methodsOf(type)) {
				OwnerOnly job = AnnotatedElementUtils.findMergedAnnotation(method, OwnerOnly.class);
				if (job != null) {
					(isScheduleOff(method) ? idle : running).add(this.environment.resolvePlaceholders(job.value()));
				}
			}
		}
		idle.removeAll(running);
		return idle;
	}

	private boolean isScheduleOff(Method method) {
		return (AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
				|| AnnotatedElementUtils.hasAnnotation(method, Schedules.class))
				&& new ScheduledAnnotationReader(this.beans).annotations(method).isEmpty();
	}

	/** The methods of a bean may name classes of an optional library that is missing. */
	private static List<Method> methodsOf(Class<?> type) {
		try {
			return List.of(ReflectionUtils.getUniqueDeclaredMethods(ClassUtils.getUserClass(type),
					ReflectionUtils.USER_DECLARED_METHODS));
		}
		catch (IllegalStateException _) {
			return List.of();
		}
	}

	private List<String> listedCaches() {
		return MembershipPropertyBinder
			.bind(Binder.get(this.environment), "membership.cache.evict", Bindable.listOf(String.class))
			.orElseGet(List::of)
			.stream()
			.filter(StringUtils::hasText)
			.toList();
	}

}

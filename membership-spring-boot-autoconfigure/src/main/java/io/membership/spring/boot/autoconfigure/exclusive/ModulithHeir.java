package io.membership.spring.boot.autoconfigure.exclusive;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.modulith.events.EventPublication;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Resubmits the event publications of Spring Modulith that a process has left incomplete.
 * Their repository is no part of Modulith's API, and is known by name only.
 */
final class ModulithHeir extends RepositoryHeir {

	static final String REPOSITORY = "org.springframework.modulith.events.core.EventPublicationRepository";

	private static final Logger logger = LoggerFactory.getLogger(ModulithHeir.class);

	private final Method markFailed = ClassUtils.getMethod(repository(), "markFailed", UUID.class);

	ModulithHeir(ListableBeanFactory beans) {
		super("publication", repository(), beans);
	}

	private static Class<?> repository() {
		return ClassUtils.resolveClassName(REPOSITORY, ModulithHeir.class.getClassLoader());
	}

	@Override
	@Nullable Object watch(MethodInvocation call, TaskTable table) throws Throwable {
		Object result = call.proceed();
		String method = call.getMethod().getName();
		if (method.equals("create")) {
			table.begin(id(result));
		}
		else if (method.equals("markCompleted") && call.getArguments().length == 2) {
			table.end(id(call.getArguments()[0]));
		}
		else if (method.equals("markResubmitted") && Objects.equals(result, true)) {
			table.end(id(call.getArguments()[0]));
			table.begin(id(call.getArguments()[0]));
		}
		return result;
	}

	private static String id(@Nullable Object publicationOrId) {
		return String.valueOf((publicationOrId instanceof EventPublication publication) ? publication.getIdentifier()
				: publicationOrId);
	}

	@Override
	void inherit(Map<String, Long> orphans, TaskTable table) {
		logger.info("Resubmits event publications of processes that are gone: count={}", orphans.size());
		Object repository = this.beans.getBean(repository());
		this.beans.getBean(IncompleteEventPublications.class).resubmitIncompletePublications((publication) -> {
			boolean isLeft = orphans.containsKey(id(publication));
			if (isLeft) {
				// Modulith skips what counts as resubmitted, be it by an heir that is
				// gone
				ReflectionUtils.invokeMethod(this.markFailed, repository, publication.getIdentifier());
			}
			return isLeft;
		});
		orphans.forEach(table::drop);
	}

}

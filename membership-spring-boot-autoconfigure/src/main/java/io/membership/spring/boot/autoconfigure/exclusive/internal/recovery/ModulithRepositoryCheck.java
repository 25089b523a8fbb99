package io.membership.spring.boot.autoconfigure.exclusive.internal.recovery;

import java.lang.reflect.Method;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.util.ClassUtils;

/**
 * Warns at startup if Spring Modulith lacks the internal repository, or one of the
 * methods that {@link ModulithPublicationRecovery} intercepts.
 */
public final class ModulithRepositoryCheck implements SmartInitializingSingleton {

	private static final Logger logger = LoggerFactory.getLogger(ModulithRepositoryCheck.class);

	private final String repository;

	public ModulithRepositoryCheck(String repository) {
		this.repository = repository;
	}

	@Override
	public void afterSingletonsInstantiated() {
		if (!isSupported()) {
			logger.warn("'membership.exclusive.inherit-event-publications' is true, but Spring Modulith's event "
					+ "publication repository is missing or has an unsupported version. The publications of an ended "
					+ "process may stay incomplete. Add Spring Modulith's JDBC or JPA starter, or upgrade the "
					+ "membership library.");
		}
	}

	private boolean isSupported() {
		return ClassUtils.isPresent(this.repository, getClass().getClassLoader())
				&& hasMethod("create", (method) -> method.getReturnType() != void.class)
				&& hasMethod("markCompleted", (method) -> method.getParameterCount() == 2)
				&& hasMethod("markResubmitted", (method) -> method.getReturnType() == boolean.class);
	}

	private boolean hasMethod(String name, Predicate<Method> signature) {
		return Stream.of(ClassUtils.resolveClassName(this.repository, getClass().getClassLoader()).getMethods())
			.anyMatch((method) -> method.getName().equals(name) && signature.test(method));
	}

}

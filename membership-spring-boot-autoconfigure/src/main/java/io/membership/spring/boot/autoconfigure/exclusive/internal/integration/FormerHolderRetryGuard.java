package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.fencing.ExclusiveRun;
import io.membership.spring.boot.exclusive.Exclusive;
import io.membership.spring.boot.exclusive.LeaseLostException;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;

/**
 * Keeps advice such as {@code @Retryable} from calling an exclusive method again after
 * its run has lost the lock. This class needs {@code spring-tx}, so only an application
 * with an exclusive method may load it.
 */
final class FormerHolderRetryGuard implements MethodInterceptor {

	private static final Advisor ADVISOR = new DefaultPointcutAdvisor(
			new AnnotationMatchingPointcut(null, Exclusive.class, true), new FormerHolderRetryGuard());

	/** Each try is a clone of one invocation, and the clones share their attributes. */
	private static final String WAS_TRIED = FormerHolderRetryGuard.class.getName();

	private FormerHolderRetryGuard() {
	}

	/** Makes the guard the innermost advice of a proxy, so that each try passes it. */
	static void addTo(Object proxy) {
		if (proxy instanceof Advised advised && !advised.isFrozen() && advised.indexOf(ADVISOR) < 0) {
			advised.addAdvisor(ADVISOR);
		}
	}

	/**
	 * The first try always proceeds. Its run is already recorded as started, so a refusal
	 * would lose the run of a job that is not repeated.
	 */
	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		ProxyMethodInvocation call = (ProxyMethodInvocation) invocation;
		if (call.getUserAttribute(WAS_TRIED) != null) {
			requireLocks();
		}
		call.setUserAttribute(WAS_TRIED, true);
		return call.proceed();
	}

	private static void requireLocks() {
		for (ExclusiveRun run : ExclusiveRun.allOnThisThread()) {
			if (run.hasExpired() || run.heldLease().hasEnded()) {
				run.refused();
				throw new LeaseLostException(run);
			}
		}
	}

}

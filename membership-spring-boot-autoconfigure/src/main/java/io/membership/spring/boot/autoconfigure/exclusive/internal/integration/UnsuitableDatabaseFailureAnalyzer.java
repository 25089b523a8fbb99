package io.membership.spring.boot.autoconfigure.exclusive.internal.integration;

import io.membership.spring.boot.autoconfigure.exclusive.internal.storage.UnsuitableDatabaseException;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports an {@link UnsuitableDatabaseException} without its stack trace. */
final class UnsuitableDatabaseFailureAnalyzer extends AbstractFailureAnalyzer<UnsuitableDatabaseException> {

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, UnsuitableDatabaseException cause) {
		return new FailureAnalysis(cause.reason() + ".", UnsuitableDatabaseException.remedy(), cause);
	}

}

package io.membership.spring.boot.autoconfigure.internal;

/** A component that follows {@code membership.decline-work}. */
@FunctionalInterface
public interface WorkDecliner {

	boolean declinesWork();

}

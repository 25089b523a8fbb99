package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.IdentityHashMap;
import java.util.function.BooleanSupplier;

import io.membership.support.Identity;
import org.jspecify.annotations.Nullable;

/**
 * The part of a thread's work that encloses the life of a JPA persistence context. Spring
 * reports neither the creation nor the end of such a context, so the scope's beginning
 * counts as its age, and the scope's end removes its {@link SnapshotLoads}. A scope is
 * one of these:
 * <ul>
 * <li>A web request, whose context outlives its transactions with
 * {@code open-in-view}.</li>
 * <li>A transaction that finds no context to reuse. Its own stays open for the listeners
 * that follow its completion.</li>
 * </ul>
 * Each scope is used only by its thread.
 */
public final class PersistenceScope {

	/** The thread's scopes, the innermost first. */
	private static final ThreadLocal<@Nullable PersistenceScope> scopes = new ThreadLocal<>();

	/**
	 * The thread's latest transaction that is about to begin without a context. It has no
	 * scope yet, because Spring reports nothing further if a listener refuses it.
	 */
	private static final ThreadLocal<@Nullable Object> prepared = new ThreadLocal<>();

	private final Object owner;

	private final long nanos;

	private final BooleanSupplier isCompleted;

	private final @Nullable PersistenceScope outer;

	/** A thread can use the caches of several application contexts. */
	private @Nullable IdentityHashMap<LocalEvictor, SnapshotLoads> loads;

	private PersistenceScope(Object owner, long nanos, BooleanSupplier isCompleted, @Nullable PersistenceScope outer) {
		this.owner = owner;
		this.nanos = nanos;
		this.isCompleted = isCompleted;
		this.outer = outer;
	}

	/**
	 * Begins this thread's part of a request. The caller must {@link #end} it.
	 * @param nanos the {@link System#nanoTime()} at which the request began
	 */
	public static void beginRequest(Object request, long nanos) {
		scopes.set(new PersistenceScope(request, nanos, () -> false, innermost()));
	}

	/** Must be called before the transaction binds its own persistence context. */
	static void prepareTransaction(Object transaction) {
		if (PersistenceContexts.JPA_PRESENT && !PersistenceContexts.isAnyBound()) {
			prepared.set(transaction);
		}
	}

	/** Begins the scope of a transaction that has begun, if it has reused no context. */
	static void beginTransaction(Object transaction, BooleanSupplier isCompleted) {
		if (PersistenceContexts.JPA_PRESENT && Identity.isSame(prepared.get(), transaction)) {
			prepared.remove();
			scopes.set(new PersistenceScope(transaction, System.nanoTime(), isCompleted, innermost()));
		}
	}

	/** Ends the scope of a request or transaction, if it has one. */
	public static void end(Object owner) {
		PersistenceScope scope = innermost();
		while (scope != null && !Identity.isSame(scope.owner, owner)) {
			scope = scope.outer;
		}
		if (scope != null) {
			scopes.set(scope.outer);
			if (scope.loads != null) {
				scope.loads.values().forEach(SnapshotLoads::remove);
			}
		}
	}

	/** Returns the scope of this thread's persistence context, if it has both. */
	static @Nullable PersistenceScope current() {
		return PersistenceContexts.isAnyBound() ? innermost() : null;
	}

	/** Spring does not report the end of a transaction after some failed callbacks. */
	private static @Nullable PersistenceScope innermost() {
		PersistenceScope scope = PersistenceContexts.JPA_PRESENT ? scopes.get() : null;
		while (scope != null && scope.isCompleted.getAsBoolean()) {
			scope = scope.outer;
		}
		return scope;
	}

	/**
	 * Returns whether this scope began before a time.
	 * @param time a value of {@link System#nanoTime()}
	 */
	boolean hasBegunBefore(long time) {
		return time - this.nanos > 0;
	}

	SnapshotLoads snapshotLoadsOf(CacheDecoratorFactory decoratorFactory) {
		if (this.loads == null) {
			this.loads = new IdentityHashMap<>(1);
		}
		return this.loads.computeIfAbsent(decoratorFactory.localEvictor(),
				(localEvictor) -> new SnapshotLoads(localEvictor, decoratorFactory.meters(), true));
	}

}

package io.membership.spring.boot.autoconfigure.cache;

import io.membership.spring.boot.autoconfigure.cache.Evictor.Entries;
import io.membership.spring.boot.autoconfigure.internal.CurrentTransaction;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cache.Cache;
import org.springframework.context.ApplicationListener;

/**
 * Decides when local cache changes are broadcast. Inside a transaction, the broadcast
 * waits until the transaction ends and is skipped only after a definite rollback. If the
 * outcome is unknown, the eviction is broadcast, because an unnecessary eviction is
 * harmless.
 */
final class Evictions implements ApplicationListener<AvailabilityChangeEvent<ReadinessState>>, DisposableBean {

	private final EvictionMail mail;

	private final Evictor evictor;

	private final ThreadLocal<Boolean> silent = new ThreadLocal<>();

	private volatile boolean hasStarted;

	Evictions(EvictionMail mail, Evictor evictor) {
		this.mail = mail;
		this.evictor = evictor;
	}

	Evictor evictor() {
		return this.evictor;
	}

	/**
	 * Marks the end of startup. This event follows all runners and all {@code
	 * ApplicationReadyEvent} listeners, which may fill caches.
	 */
	@Override
	public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
		if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
			this.hasStarted = true;
		}
	}

	/**
	 * Returns whether the caller may be changing data: startup is complete, and the
	 * caller is in a read-write transaction.
	 */
	boolean isCallerWriting() {
		return this.hasStarted && CurrentTransaction.mayWrite();
	}

	/**
	 * Handles a replaced value. If the outcome of the commit is unknown, the new value is
	 * evicted locally too.
	 */
	void replaced(Cache cache, Entries entry) {
		CurrentTransaction.afterCommit(this, () -> tell(entry));
		CurrentTransaction.ifOutcomeUnknown(() -> evictEverywhere(cache, entry));
	}

	/**
	 * Handles a local eviction. In a transaction, the eviction is repeated after the
	 * commit, because other threads may cache the old value until then.
	 */
	void evicted(Cache cache, Entries entries) {
		if (isSilent()) {
			return;
		}
		if (CurrentTransaction.exists()) {
			Runnable eviction = () -> evictEverywhere(cache, entries);
			CurrentTransaction.afterCommit(this, eviction);
			CurrentTransaction.ifOutcomeUnknown(eviction);
		}
		else {
			tell(entries);
		}
	}

	private void evictEverywhere(Cache cache, Entries entries) {
		evictHere(cache, entries);
		tell(entries);
	}

	/**
	 * Evicts without broadcasting. Uses {@code evict} because {@code evictIfPresent}
	 * waits for a running load in an asynchronous cache.
	 */
	void evictHere(Cache cache, Entries entries) {
		this.evictor.evict(entries, (affected) -> {
			Object key = affected.key();
			silently((key != null) ? () -> cache.evict(key) : cache::invalidate);
		});
	}

	private void tell(Entries entries) {
		Object key = entries.key();
		this.mail.add(entries.cache(),
				(key != null) ? (outdated) -> outdated.add(CacheKeys.write(key)) : Outdated::addAll);
	}

	boolean isSilent() {
		return this.silent.get() != null;
	}

	/**
	 * Runs a cache change with broadcasting suppressed on this thread. This is needed
	 * because the target cache may wrap another broadcasting cache.
	 */
	void silently(Runnable change) {
		boolean wasSilent = isSilent();
		this.silent.set(true);
		try {
			change.run();
		}
		finally {
			if (!wasSilent) {
				this.silent.remove();
			}
		}
	}

	@Override
	public void destroy() {
		this.evictor.close();
	}

}

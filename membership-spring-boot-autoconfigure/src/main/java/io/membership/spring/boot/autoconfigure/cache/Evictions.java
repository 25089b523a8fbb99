package io.membership.spring.boot.autoconfigure.cache;

import io.membership.spring.boot.autoconfigure.cache.Evictor.Entries;
import io.membership.spring.boot.autoconfigure.internal.CurrentTransaction;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cache.Cache;
import org.springframework.context.ApplicationListener;

/**
 * What this instance evicts, which others are told when its transaction ends, unless that
 * was surely rolled back: one eviction too many does no harm.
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

	/** It follows all runners, and the listeners of the ApplicationReadyEvent. */
	@Override
	public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
		if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
			this.hasStarted = true;
		}
	}

	/** Whether the caller may be changing data, rather than filling a cache. */
	boolean isCallerWriting() {
		return this.hasStarted && CurrentTransaction.mayWrite();
	}

	/** This instance has another value for a key, which a failed commit may undo. */
	void replaced(Cache cache, Entries entry) {
		CurrentTransaction.afterCommit(this, () -> tell(entry));
		CurrentTransaction.ifOutcomeUnknown(() -> evictEverywhere(cache, entry));
	}

	/**
	 * This instance has evicted something. In a transaction it does so again after the
	 * commit, because others may have read and cached the old value until then.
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

	/** Unlike evictIfPresent, evict waits for no load in an asynchronous cache. */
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

	/** Does something that others need not know. One cache may be within another. */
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

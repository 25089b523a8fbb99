/**
 * Decorates the caches of this instance, and removes their entries. The package prevents
 * one race: a reader loads a value, a writer changes the data and evicts the key, and the
 * reader then stores the old value. The eviction has <em>overtaken</em> that load.
 * <p>
 * Evictions leave this package through {@code EvictionSink}, and those of other instances
 * enter it through {@code LocalEvictor}. The documentation of
 * {@link io.membership.spring.boot.autoconfigure.cache} describes their way between
 * instances, and the limits of all waits.
 *
 * <h2>Classes by the scope of their state</h2>
 * <ul>
 * <li><b>One use of a cache.</b> {@code CacheDecoratorFactory} creates an
 * {@code EvictionBroadcastingCache} for each request to a manager and each annotated
 * operation, so the decorator's fields describe only that use. {@code CacheInspector}
 * tells it how the provider behaves.</li>
 * <li><b>One cache name.</b> {@code CacheStates} has a {@code CacheState} for each name,
 * which all managers and tenants share. Its {@code CacheLoadTracker} knows the running
 * loads and the open misses, and {@code BackingCaches} knows the cache objects.</li>
 * <li><b>One transaction.</b> {@code TransactionChanges} has its evictions and deferred
 * puts, and {@code SnapshotLoads} the entries that it may have read from an old snapshot.
 * {@code BlockingTransaction} connects both to Spring's callbacks.</li>
 * <li><b>One JPA persistence context.</b> It is a snapshot too, and can outlive a commit.
 * A {@code PersistenceScope} encloses it, and has further {@code SnapshotLoads} for the
 * evictions that no running transaction covers.</li>
 * <li><b>All caches.</b> {@code RecentEvictions} has the latest eviction of each key,
 * {@code DeferredRemovals} the removals that a loader may block, and
 * {@code BroadcastScheduler} the evictions that wait for the end of a transaction.</li>
 * </ul>
 *
 * <h2>States of a load</h2>
 * <p>
 * Each eviction raises the <em>version</em> of its cache name.
 * <ol>
 * <li><em>Begun.</em> A {@code Load} notes the version at the cache miss, or when the
 * provider calls a {@code TrackedLoader}, as it does for {@code sync = true}.</li>
 * <li><em>Overtaken.</em> The key has an eviction with a higher version, or the cache is
 * suspended while a batch from another instance clears it. A put is then omitted. A load
 * that {@code isWrite} ignores local evictions, which may be its own.</li>
 * <li><em>Stored.</em> The load is checked again, and its entry is removed if it has been
 * overtaken meanwhile. A loader's value has only this check, because the provider stores
 * it.</li>
 * </ol>
 * A reader that arrives during an overtaken load must not get that load's value. If the
 * cache {@code sharesValues}, such readers share a load outside the cache in
 * {@code UncachedLoads}, or a call of the cache's own loader in {@code SharedReloads}. In
 * other caches, they take turns in a {@code ReaderGroup}, which describes its states, or
 * each loads for itself.
 *
 * <h2>States of an eviction</h2>
 * <ol>
 * <li><em>Recorded.</em> {@code CacheLoadTracker.onEviction} has raised the version.</li>
 * <li><em>Deferred</em>, only if a loader may block the removal. {@code RemovalExecutor}
 * has passed it to {@code DeferredRemovals}, and readers bypass the entry.</li>
 * <li><em>Removed.</em> The provider has dropped the entry.</li>
 * <li><em>Sent</em>, only if this instance's application has made it. Outside a
 * transaction, that happens as soon as the removal has ended or is deferred. In a
 * blocking transaction, it waits in {@code BroadcastScheduler}.</li>
 * <li><em>Repeated.</em> The end of its transaction records, removes and sends it again,
 * whatever the outcome. The new value of a committed put may stay on this instance.</li>
 * </ol>
 *
 * <h2>Locks</h2>
 * <p>
 * No lock of this package is held while an entry is loaded, stored or removed, or while
 * an eviction is sent. The monitors nest only in the order {@code CacheStates},
 * {@code CacheLoadTracker}, {@code RecentEvictions}. A loader runs under the provider's
 * lock and may use any cache, so that lock precedes all of them. A {@code ReaderGroup}
 * changes only within a {@code compute} of the tracker's map, and threads wait for it
 * outside.
 *
 * <h2>Invariants</h2>
 * <ol>
 * <li>An eviction is recorded before its entry is removed, and a load is checked after
 * its value is stored. In a race, one of the two therefore removes the old value.</li>
 * <li>When {@code RemovalExecutor} returns, each entry is removed, or is bypassed until
 * it is, unless its provider has thrown an exception.</li>
 * <li>{@code LocalEvictor} sends nothing, even if the cache wraps another decorated
 * one.</li>
 * <li>A bound on memory removes more than necessary. An eviction that
 * {@code RecentEvictions} forgets counts for all keys, and too many keys in a
 * transaction, in a persistence scope or among the deferred removals become a clear.</li>
 * </ol>
 * {@code CacheRaces} and {@code LocalQueueRaces} explore the interleavings.
 * {@code CacheAspectDetector} searches a fixed number of stack frames, so add no call
 * between it and {@code EvictionBroadcastingCache.put}.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.cache.internal.local;

import org.jspecify.annotations.NullMarked;

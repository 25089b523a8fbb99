package io.membership.node.address;

import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.membership.AddressSeed;
import io.membership.MemberUri;
import io.membership.Seed;
import io.membership.SeedProvider;
import io.membership.ServiceSeed;
import io.membership.net.AddressBook;
import io.membership.net.LookupExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers seed nodes, which are the members that a node contacts to join the cluster.
 * It queries two kinds of source: DNS names and {@link SeedProvider} instances.
 * <p>
 * Each source is queried on its own thread, so a hanging source does not delay the
 * others. Everything else runs on the node's protocol thread.
 * <p>
 * If a query fails, the source's previous result stays in use. A network partition often
 * makes DNS unreachable too, and the node needs the previous result to reconnect.
 * <p>
 * The sources are polled even after this node has joined. Two groups of nodes may have
 * formed separate clusters at startup. Without polling, these clusters would never find
 * each other.
 * <p>
 * This design makes two assumptions. Sources cannot push changes, and all addresses of a
 * name fit in one DNS response.
 */
public final class SeedNodeDiscovery implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(SeedNodeDiscovery.class);

	/**
	 * The maximum number of concurrent queries. If all threads are busy, a source is
	 * skipped until the next call to {@link #find}.
	 */
	static final int MAX_THREADS = 32;

	private final Executor protocolThread;

	private final AddressBook.Lookup names;

	private final Runnable onFailure;

	private final BiConsumer<String, Throwable> onError;

	private final LookupExecutor lookupExecutor;

	private final List<Seed> configuredSeeds;

	private final List<Source> providers;

	/** The DNS names in use, whether configured or returned by a provider. */
	private final Map<Seed, Source> dnsSources = new HashMap<>();

	/**
	 * Creates an instance. No query starts until {@link #find} is called.
	 * @param threadName the name of the query threads
	 * @param protocolThread runs tasks on the protocol thread
	 * @param names resolves DNS names, and may block
	 * @param configuredSeeds the configured DNS names
	 * @param providers supply further seed nodes, and may block
	 * @param onFailure called on any thread when a query fails
	 * @param onError called on any thread after an unexpected error, with a description
	 * of the operation and the error
	 */
	public SeedNodeDiscovery(String threadName, Executor protocolThread, AddressBook.Lookup names,
			Collection<? extends Seed> configuredSeeds, Collection<? extends SeedProvider> providers,
			Runnable onFailure, BiConsumer<String, Throwable> onError) {
		this.protocolThread = protocolThread;
		this.names = names;
		this.onFailure = onFailure;
		this.onError = onError;
		this.lookupExecutor = LookupExecutor.withoutQueue(threadName, MAX_THREADS);
		this.configuredSeeds = List.copyOf(configuredSeeds);
		this.providers = providers.stream()
			.map((provider) -> new Source("the seed provider " + provider, provider))
			.toList();
	}

	/**
	 * Queries every source that has no query in progress, without blocking. Must be
	 * called on the protocol thread.
	 * @param onFound called on the protocol thread after each result, with all seed nodes
	 * known so far
	 */
	public void find(Consumer<Collection<MemberUri>> onFound) {
		this.providers.forEach((provider) -> startQuery(provider, onFound));
		queryNames(allSeeds(), onFound);
	}

	private void queryNames(Collection<Seed> seeds, Consumer<Collection<MemberUri>> onFound) {
		for (Seed seed : seeds) {
			if (!(seed instanceof MemberUri)) {
				startQuery(this.dnsSources.computeIfAbsent(seed,
						(name) -> new Source(name.toString(), () -> resolve(name))), onFound);
			}
		}
	}

	private void startQuery(Source source, Consumer<Collection<MemberUri>> onFound) {
		if (source.isQueryRunning) {
			return;
		}
		source.isQueryRunning = true;
		try {
			Executor executor = this.names.isImmediate() ? Runnable::run : this.lookupExecutor;
			executor.execute(LookupExecutor.lookup(() -> query(source), source.lastResult, this.protocolThread,
					(result) -> onResult(source, result, onFound)));
		}
		catch (RejectedExecutionException _) {
			source.isQueryRunning = false;
			logger.debug("Postponing the query for seed nodes from {} because all lookup threads are busy",
					source.name);
		}
		catch (Throwable ex) {
			// For example, there is no memory for a new thread
			source.isQueryRunning = false;
			this.onError.accept("starting the seed lookup", ex);
		}
	}

	/** Queries a source, and returns its previous result if the query fails. */
	private Collection<Seed> query(Source source) {
		source.hasQueryFailed = true;
		try {
			List<Seed> result = List.copyOf(source.provider.seeds());
			source.lastFailureType = null;
			source.hasQueryFailed = false;
			return result;
		}
		catch (Exception ex) {
			reportFailure(source, ex);
		}
		catch (Throwable ex) {
			this.onError.accept("the seed lookup of " + source.name, ex);
		}
		return source.lastResult;
	}

	/**
	 * Reports a failed query to {@code onFailure} and logs a warning. The warning is
	 * omitted if the source's previous query threw the same exception type. A query that
	 * {@link #close()} interrupted is not reported.
	 */
	private void reportFailure(Source source, Exception failure) {
		if (this.lookupExecutor.isClosed()) {
			logger.debug("The seed lookup of {} was canceled because the node is stopping", source.name, failure);
			return;
		}
		this.onFailure.run();
		if (failure.getClass() == source.lastFailureType) {
			return;
		}
		source.lastFailureType = failure.getClass();
		if (failure instanceof UnknownHostException) {
			logger.warn(
					"Seed lookup from {} failed, because the name does not resolve: {}. This node may be "
							+ "unable to join the cluster. Check the DNS record. Still retrying",
					source.name, failure.getMessage());
		}
		else {
			logger.warn("Seed lookup from {} failed. This node may be unable to join the cluster until the lookup"
					+ " succeeds. Still retrying", source.name, failure);
		}
	}

	private void onResult(Source source, Collection<Seed> result, Consumer<Collection<MemberUri>> onFound) {
		source.isQueryRunning = false;
		source.lastResult = result;
		source.hasCurrentResult = !source.hasQueryFailed;
		Set<Seed> seeds = allSeeds();
		this.dnsSources.keySet().retainAll(seeds);
		queryNames(seeds.stream().filter((seed) -> !this.dnsSources.containsKey(seed)).toList(), onFound);
		Set<MemberUri> found = new LinkedHashSet<>();
		for (Seed seed : seeds) {
			if (seed instanceof MemberUri uri) {
				found.add(uri);
			}
			else {
				Source name = this.dnsSources.get(seed);
				((name != null) ? name.lastResult : List.<Seed>of()).forEach((member) -> found.add((MemberUri) member));
			}
		}
		onFound.accept(found);
	}

	private Set<Seed> allSeeds() {
		Set<Seed> seeds = new LinkedHashSet<>(this.configuredSeeds);
		this.providers.forEach((provider) -> seeds.addAll(provider.lastResult));
		return seeds;
	}

	private List<MemberUri> resolve(Seed seed) throws UnknownHostException {
		return switch (seed) {
			case MemberUri uri -> List.of(uri);
			case AddressSeed(String name, int port) -> Stream.of(this.names.allByName(name))
				.map((address) -> MemberUri.of(address.getHostAddress(), port))
				.toList();
			case ServiceSeed(String name) -> this.names.byService(name);
		};
	}

	/**
	 * Returns whether some seed nodes may be missing because a source is slow or broken.
	 * This method considers only the sources that have no seed nodes so far. Such a
	 * source is slow if its query is still running, and broken if its last query failed.
	 * Must be called on the protocol thread.
	 * @return {@code true} if a source is slow or broken
	 */
	public boolean isFailing() {
		return Stream.concat(this.providers.stream(), this.dnsSources.values().stream())
			.anyMatch((source) -> (source.isQueryRunning || source.lastFailureType != null)
					&& source.lastResult.isEmpty());
	}

	/**
	 * Returns whether the latest finished query of each source has succeeded. Must be
	 * called on the protocol thread, after {@link #find}.
	 * @return {@code true} if the seed nodes that were reported are complete
	 */
	public boolean hasSucceeded() {
		return Stream.concat(this.providers.stream(), this.dnsSources.values().stream())
			.allMatch((source) -> source.hasCurrentResult);
	}

	/**
	 * Returns whether any source is being queried. Must be called on the protocol thread.
	 * @return {@code true} if a result is outstanding
	 */
	public boolean isQueryRunning() {
		return Stream.concat(this.providers.stream(), this.dnsSources.values().stream())
			.anyMatch((source) -> source.isQueryRunning);
	}

	/**
	 * Returns whether any DNS name has not resolved to an address yet. Must be called on
	 * the protocol thread.
	 * @return {@code true} if such a name exists
	 */
	public boolean hasUnresolvedName() {
		return this.dnsSources.values().stream().anyMatch((name) -> name.lastResult.isEmpty());
	}

	/** Stops all queries and waits briefly for the threads. */
	@Override
	public void close() {
		this.lookupExecutor.close();
	}

	/** A DNS name or a provider, with its latest result. */
	private static final class Source {

		private final String name;

		private final SeedProvider provider;

		private boolean isQueryRunning;

		/** Written by the query thread, and valid once its result has arrived. */
		private volatile boolean hasQueryFailed;

		/** Whether {@link #lastResult} is the result of the latest finished query. */
		private boolean hasCurrentResult;

		/**
		 * The result of the last successful query. The protocol thread writes this field
		 * while no query is in progress.
		 */
		private volatile Collection<Seed> lastResult = List.of();

		/**
		 * The exception type of the last query, or {@code null} if it succeeded. The
		 * query thread writes this field, and only one query per source runs at a time.
		 */
		private volatile @Nullable Class<?> lastFailureType;

		Source(String name, SeedProvider provider) {
			this.name = name;
			this.provider = provider;
		}

	}

}

package io.membership.benchmark;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.CacheFrontend;
import io.lettuce.core.support.caching.ClientSideCaching;
import io.membership.testsupport.ServerPorts;
import org.jspecify.annotations.Nullable;

/**
 * Two clients of a Redis server, of which the reader uses Lettuce's client-side caching.
 */
final class RedisCachePair implements CachePair {

	private static final int CONNECT_ATTEMPTS = 100;

	private final Process server;

	private final RedisClient writingClient;

	private final RedisClient readingClient;

	private final StatefulRedisConnection<String, String> writer;

	private final CacheFrontend<String, String> reader;

	private final Map<String, String> entries = new ConcurrentHashMap<>();

	RedisCachePair(IntConsumer onRemoved) throws IOException, InterruptedException {
		int port = ServerPorts.free();
		this.server = new ProcessBuilder("redis-server", "--bind", CachingApplication.HOST, "--port",
				String.valueOf(port), "--save", "")
			.redirectOutput(ProcessBuilder.Redirect.DISCARD)
			.start();
		this.writingClient = RedisClient.create("redis://" + CachingApplication.HOST + ":" + port);
		this.readingClient = RedisClient.create("redis://" + CachingApplication.HOST + ":" + port);
		this.writer = connect(this.writingClient);
		this.reader = ClientSideCaching.enable(new ObservedCache(this.entries, onRemoved), this.readingClient.connect(),
				TrackingArgs.Builder.enabled());
	}

	private static StatefulRedisConnection<String, String> connect(RedisClient client) throws InterruptedException {
		for (int attempt = 1; attempt < CONNECT_ATTEMPTS; attempt++) {
			try {
				return client.connect();
			}
			catch (RedisConnectionException ex) {
				// The server gives no signal when it has started
				Thread.sleep(50);
			}
		}
		return client.connect();
	}

	@Override
	public String product() {
		return "Redis with Lettuce";
	}

	@Override
	public void load(int key) {
		this.writer.sync().set(String.valueOf(key), "old");
		this.reader.get(String.valueOf(key));
	}

	@Override
	public boolean isCached(int key) {
		return this.entries.containsKey(String.valueOf(key));
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // The benchmark waits for the effect
	public void evict(int key) {
		this.writer.async().del(String.valueOf(key));
	}

	@Override
	public void close() {
		this.writingClient.shutdown();
		this.readingClient.shutdown();
		this.server.destroy();
	}

	private record ObservedCache(Map<String, String> entries,
			IntConsumer onRemoved) implements CacheAccessor<String, String> {

		@Override
		public @Nullable String get(String key) {
			return this.entries.get(key);
		}

		@Override
		public void put(String key, String value) {
			this.entries.put(key, value);
		}

		@Override
		public void evict(String key) {
			this.entries.remove(key);
			this.onRemoved.accept(Integer.parseInt(key));
		}

	}

}

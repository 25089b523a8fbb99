package io.membership.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;

import com.hazelcast.config.Config;
import com.hazelcast.config.ExecutorConfig;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MapStoreConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.Offloadable;
import com.hazelcast.map.IMap;
import org.jspecify.annotations.Nullable;

/**
 * Counts with an entry processor, in a map without backups. The map keeps its values as
 * objects, as Hazelcast recommends for speed. With a database, it writes through.
 */
final class HazelcastKeyedCounters implements KeyedCounters {

	private static final String MAP = "counters";

	private static final String POOL = "handlers";

	private final List<HazelcastInstance> members = new ArrayList<>();

	private final List<IMap<String, Long>> maps = new ArrayList<>();

	private final @Nullable String executor;

	HazelcastKeyedCounters(CounterSetup setup) {
		Logger.getGlobal().getParent().setLevel(Level.WARNING);
		this.executor = switch (setup.product()) {
			case HAZELCAST_OFFLOADED -> Offloadable.OFFLOADABLE_EXECUTOR;
			case HAZELCAST_OFFLOADED_TO_POOL -> POOL;
			default -> null;
		};
		List<String> seeds = new ArrayList<>(setup.seeds());
		while (this.members.size() < setup.members()) {
			HazelcastInstance member = Hazelcast.newHazelcastInstance(config(List.copyOf(seeds), setup.openTable()));
			seeds.add(LoopbackHazelcast.addressOf(member));
			this.members.add(member);
		}
		// A map with a store assigns the partitions, which would migrate at each later
		// join
		this.members.forEach((member) -> this.maps.add(member.getMap(MAP)));
	}

	private Config config(List<String> seeds, @Nullable CounterTable table) {
		MapConfig map = new MapConfig(MAP).setBackupCount(0).setInMemoryFormat(InMemoryFormat.OBJECT);
		if (table != null) {
			map.setMapStoreConfig(new MapStoreConfig().setEnabled(true)
				.setWriteDelaySeconds(0)
				.setImplementation(new HazelcastCounterStore(table)));
		}
		Config config = LoopbackHazelcast.config(seeds)
			.addMapConfig(map)
			.addExecutorConfig(new ExecutorConfig(POOL, CounterProduct.HANDLER_THREADS).setStatisticsEnabled(false))
			.setProperty("hazelcast.logging.type", "jdk");
		config.getSerializationConfig()
			.addDataSerializableFactory(HazelcastAddition.FACTORY_ID,
					(_) -> HazelcastAddition.of(Addition.ZERO, this.executor));
		return config;
	}

	@Override
	public CompletableFuture<Long> add(int member, String key, Addition addition) {
		return this.maps.get(member)
			.submitToKey(key, HazelcastAddition.of(addition, this.executor))
			.toCompletableFuture();
	}

	@Override
	public long addAndWait(int member, String key, Addition addition) {
		return this.maps.get(member).executeOnKey(key, HazelcastAddition.of(addition, this.executor));
	}

	@Override
	public boolean isOwner(int member, String key) {
		return this.members.get(member).getPartitionService().getPartition(key).getOwner().localMember();
	}

	@Override
	public boolean isSettled(int members) {
		return this.members.stream().allMatch((member) -> member.getCluster().getMembers().size() == members)
				&& this.members.getFirst().getPartitionService().isClusterSafe();
	}

	@Override
	public int seedPort() {
		return this.members.getFirst().getCluster().getLocalMember().getAddress().getPort();
	}

}

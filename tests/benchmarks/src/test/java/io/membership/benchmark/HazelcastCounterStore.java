package io.membership.benchmark;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.hazelcast.map.MapStore;

/** Loads and saves the counters of one Hazelcast member. It loads no key in advance. */
record HazelcastCounterStore(CounterTable table) implements MapStore<String, Long> {

	@Override
	public Long load(String key) {
		return this.table.load(key);
	}

	@Override
	public Map<String, Long> loadAll(Collection<String> keys) {
		return keys.stream().collect(Collectors.toMap((key) -> key, this::load));
	}

	@Override
	public Iterable<String> loadAllKeys() {
		return List.of();
	}

	@Override
	public void store(String key, Long value) {
		this.table.save(key, value);
	}

	@Override
	public void storeAll(Map<String, Long> values) {
		values.forEach(this::store);
	}

	@Override
	public void delete(String key) {
		deleteAll(List.of(key));
	}

	@Override
	public void deleteAll(Collection<String> keys) {
		throw new UnsupportedOperationException("The benchmark deletes no counter");
	}

}

package io.membership.spring.boot.autoconfigure.discovery;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.membership.MemberUri;
import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;

/**
 * An in-memory index of service instances by service ID. Readers never block and always
 * see a consistent snapshot. Thread-safe.
 */
final class ServiceIndex {

	private final Map<MemberUri, ServiceInstance> instances = new HashMap<>();

	/** The same instances, grouped by service ID and sorted by member URI. */
	private final Map<String, SortedMap<MemberUri, ServiceInstance>> byService = new HashMap<>();

	/**
	 * The immutable snapshot for readers. Instances are sorted so that round robin keeps
	 * a stable order across changes.
	 */
	private volatile View view = new View(Map.of());

	/** Returns the sorted IDs of all services that have an instance. */
	List<String> services() {
		return List.copyOf(this.view.services().keySet());
	}

	/**
	 * Returns the sorted instances of a service. If no ID matches exactly, the ID is
	 * matched case-insensitively.
	 */
	List<ServiceInstance> instances(String service) {
		View current = this.view;
		List<ServiceInstance> instances = current.services().get(service);
		return (instances != null) ? instances : current.ignoringCase().getOrDefault(service, List.of());
	}

	/**
	 * Adds, replaces or removes the instance of one member.
	 * @param uri the member
	 * @param instance the member's instance, or {@code null} to remove it
	 * @return the IDs of the services that changed
	 */
	synchronized Set<String> update(MemberUri uri, @Nullable ServiceInstance instance) {
		return updateAll(Collections.singletonMap(uri, instance));
	}

	/**
	 * Replaces the contents of the index.
	 * @param all the instances by member
	 * @return the IDs of the services that changed
	 */
	synchronized Set<String> replaceAll(Map<MemberUri, ? extends ServiceInstance> all) {
		Map<MemberUri, @Nullable ServiceInstance> changes = new HashMap<>(all);
		this.instances.keySet().forEach((uri) -> changes.putIfAbsent(uri, null));
		return updateAll(changes);
	}

	private Set<String> updateAll(Map<MemberUri, ? extends @Nullable ServiceInstance> changes) {
		Set<String> changed = new TreeSet<>();
		changes.forEach((uri, instance) -> {
			ServiceInstance before = (instance != null) ? this.instances.put(uri, instance)
					: this.instances.remove(uri);
			if (before != null && !before.equals(instance)) {
				group(before.getServiceId()).remove(uri);
				changed.add(before.getServiceId());
			}
			if (instance != null && !instance.equals(before)) {
				group(instance.getServiceId()).put(uri, instance);
				changed.add(instance.getServiceId());
			}
		});
		if (!changed.isEmpty()) {
			Map<String, List<ServiceInstance>> updated = new TreeMap<>(this.view.services());
			changed.forEach((service) -> updated.put(service, List.copyOf(group(service).values())));
			updated.values().removeIf(List::isEmpty);
			this.byService.values().removeIf(Map::isEmpty);
			this.view = new View(updated);
		}
		return changed;
	}

	private SortedMap<MemberUri, ServiceInstance> group(String service) {
		return this.byService.computeIfAbsent(service, (id) -> new TreeMap<>());
	}

	/** The instances by service ID, with an exact and a case-insensitive map. */
	private record View(Map<String, List<ServiceInstance>> services, Map<String, List<ServiceInstance>> ignoringCase) {

		View(Map<String, List<ServiceInstance>> services) {
			this(services, new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
			services.forEach((service, instances) -> this.ignoringCase.merge(service, instances,
					(some, more) -> Stream.concat(some.stream(), more.stream()).toList()));
		}

	}

}

package io.membership.spring.boot.autoconfigure.discovery.internal.index;

import java.util.Set;

/**
 * Listener for changes of the {@link ServiceIndex}. It is called after the change, on the
 * thread that made the change.
 */
@FunctionalInterface
public interface ServiceChangeListener {

	/**
	 * Called when instances were added, removed or updated.
	 * @param services the IDs of the affected services
	 * @param version the total number of changes so far, without those that affect only
	 * {@link DoubtfulInstances}
	 */
	void servicesChanged(Set<String> services, long version);

}

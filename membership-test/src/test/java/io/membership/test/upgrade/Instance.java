package io.membership.test.upgrade;

import java.util.Map;
import java.util.function.Consumer;

/**
 * An instance of an application that belongs to a mesh, as a test sees it: the same for
 * each version of the engine.
 */
public interface Instance {

	/**
	 * Returns what the instance knows about the members.
	 * @return the status and the payload of each, by its URI
	 */
	Map<String, String> members();

	/**
	 * Listens to what others publish, if the engine knows events.
	 * @param listener is told their names
	 * @return whether it does
	 */
	boolean listen(Consumer<String> listener);

	/**
	 * Publishes an event.
	 * @param name its name
	 */
	void publish(String name);

	/** Leaves the mesh and ends. */
	void stop();

}

package io.membership.swim;

import io.membership.message.Rumor;

/**
 * Creates {@link Sighting} instances for tests in packages that cannot access
 * {@link Contact}.
 */
public final class Sightings {

	private Sightings() {
	}

	/** Returns a snapshot of a member without measurements. */
	public static Sighting of(Rumor known, long timestampMicros) {
		return new Sighting(known, timestampMicros, Contact.NONE, null);
	}

}

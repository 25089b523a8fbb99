package io.membership.spring.boot.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

import io.membership.Member;
import io.membership.spring.boot.autoconfigure.internal.node.EarlyLookup;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Binder;

/**
 * Finds members before the application has a context, and so a node. Nobody sees in the
 * mesh that it asks.
 *
 * @deprecated a helper of this library that was not meant for programs, and keeps
 * working. Use {@code MembershipBuilder.find}.
 */
@Deprecated
public final class MeshLookup {

	private final EarlyLookup lookup;

	/**
	 * Creates a look-up.
	 * @param binder knows the properties of the application
	 * @param handler decrypts them
	 */
	public MeshLookup(Binder binder, BindHandler handler) {
		this.lookup = new EarlyLookup(binder, handler);
	}

	/**
	 * Tells whether there is somebody to ask.
	 * @return whether the application takes part in a mesh and has seeds
	 */
	public boolean isPossible() {
		return this.lookup.isPossible();
	}

	/**
	 * Asks the seeds.
	 * @param wanted which members are wanted
	 * @param patience how long to ask, if no such member is known
	 * @return those that are known when the first one is found
	 */
	public List<Member> find(Predicate<Member> wanted, Duration patience) {
		return this.lookup.find(wanted, patience);
	}

}

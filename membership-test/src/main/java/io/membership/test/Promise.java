package io.membership.test;

import java.time.Duration;
import java.util.SplittableRandom;

import io.membership.Membership;

/**
 * Checks the documented guarantees of one feature while a {@link NodeMesh} runs. A failed
 * check throws a {@link SimulationError}.
 */
interface Promise {

	/** Enables the feature and registers listeners on a node, before the node starts. */
	default void watch(Node node) {
	}

	/** Called before a second process starts with the URI and options of a member. */
	default void watchTwin(Node original, Membership twin) {
	}

	/** Called when a member has started, restarted or changed its URI. */
	default void started(Node node) {
	}

	/** Called when a member without extensions enables an extension. */
	default void extensionsEnabled(Node node) {
	}

	/** Uses the feature. Called immediately before and after each injected fault. */
	default void use(SplittableRandom random) {
	}

	/**
	 * Called after some virtual machines, including their clocks, were stopped for the
	 * given time.
	 */
	default void stopped(Duration length) {
	}

	/** Checks the guarantees that must hold at all times, even during faults. */
	void glance();

	/** Advances time until earlier use of the feature no longer causes traffic. */
	default void awaitSilence() {
	}

	/**
	 * Checks the guarantees that hold in a recovered cluster. The cluster must be
	 * converged again when this method returns.
	 */
	default void examine(SplittableRandom random) {
	}

}

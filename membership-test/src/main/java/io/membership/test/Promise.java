package io.membership.test;

import java.time.Duration;
import java.util.SplittableRandom;

import io.membership.Membership;

/**
 * What the documents say of one feature, as checks of a {@link NodeMesh}. Each throws a
 * {@link SimulationError} if it does not hold.
 */
interface Promise {

	/** Lets a node that has not started use the feature. */
	default void watch(Node node) {
	}

	/** Called before a second process starts with the URI and options of a member. */
	default void watchTwin(Node original, Membership twin) {
	}

	/** Called when a member has started, restarted or changed its URI. */
	default void started(Node node) {
	}

	/** Called when a member without extensions has switched one on. */
	default void extensionsEnabled(Node node) {
	}

	/** Uses the feature right before and right after a trouble. */
	default void use(SplittableRandom random) {
	}

	/** Takes in that some machines were stopped until now, with all their clocks. */
	default void stopped(Duration length) {
	}

	/** Checks what holds at any time, in the middle of troubles too. */
	void glance();

	/** Waits until that use costs no more traffic. */
	default void awaitSilence() {
	}

	/** Tries what holds in a mesh that has recovered, and leaves all views right. */
	default void examine(SplittableRandom random) {
	}

}

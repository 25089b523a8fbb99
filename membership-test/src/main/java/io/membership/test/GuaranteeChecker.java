package io.membership.test;

import java.time.Duration;
import java.util.SplittableRandom;

import io.membership.Membership;

/**
 * Checks the documented guarantees of one feature while a {@link ScenarioCluster} runs. A
 * failed check throws a {@link SimulationError}.
 */
interface GuaranteeChecker {

	/** Enables the feature and registers listeners on a node, before the node starts. */
	default void attach(ScenarioNode node) {
	}

	/** Called before a second process starts with the URI and options of a member. */
	default void attachDuplicate(ScenarioNode original, Membership duplicate) {
	}

	/** Called when a member has started, restarted or changed its URI. */
	default void onStarted(ScenarioNode node) {
	}

	/** Called when a member without extensions enables an extension. */
	default void onExtensionsEnabled(ScenarioNode node) {
	}

	/** Uses the feature. Called immediately before and after each injected fault. */
	default void exercise(SplittableRandom random) {
	}

	/**
	 * Called after some virtual machines, including their clocks, were stopped for the
	 * given time.
	 */
	default void onHostsStopped(Duration length) {
	}

	/** Checks the guarantees that must hold at all times, even during faults. */
	void checkInvariants();

	/** Advances time until earlier use of the feature no longer causes traffic. */
	default void awaitIdle() {
	}

	/**
	 * Checks the guarantees that hold in a recovered cluster. The cluster must be
	 * converged again when this method returns.
	 */
	default void checkAfterRecovery(SplittableRandom random) {
	}

}

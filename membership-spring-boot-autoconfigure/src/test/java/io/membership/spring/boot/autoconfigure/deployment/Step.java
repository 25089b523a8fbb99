package io.membership.spring.boot.autoconfigure.deployment;

/**
 * What an operator does to a deployment under load.
 */
enum Step {

	/** Replaces all instances, one after the other. */
	ROLL_OUT,

	/** Adds an instance, and then removes one. */
	SCALE_OUT_AND_IN,

	/** Shuts one instance down before its replacement is ready. */
	RESTART,

	/** Kills one instance, and replaces it. */
	KILL,

	/** Rotates the encryption key with the endpoint. */
	ROTATE_KEY,

	/** Changes a property everywhere, and then runs a rolling refresh. */
	REFRESH

}

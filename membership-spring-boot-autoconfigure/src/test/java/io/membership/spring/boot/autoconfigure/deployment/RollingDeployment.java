package io.membership.spring.boot.autoconfigure.deployment;

import java.io.IOException;

/**
 * The instances of the service {@code orders}, and one caller that runs throughout. The
 * implementations differ in where the instances run. Each method returns when its change
 * is complete.
 */
interface RollingDeployment extends AutoCloseable {

	/** Returns what the caller and the instances have recorded. */
	Ledger ledger();

	/** Starts instances, or shuts them down gracefully. */
	void scaleTo(int size) throws IOException;

	/** Replaces all instances. Each new instance is ready before an old one stops. */
	void rollOut() throws IOException;

	/** Lets the caller call the service by name, without retries. */
	void startLoad(int callsPerSecond) throws IOException;

	/** Stops the calls, and waits until each has ended. */
	void stopLoad() throws IOException;

	@Override
	void close() throws IOException;

}

package io.membership.spring.boot.autoconfigure.deployment;

import java.io.IOException;
import java.util.List;

import io.membership.shop.ShopApplication;

/**
 * A deployment in which each instance is a process that runs the {@link ShopApplication}.
 */
interface ForkedDeployment extends RollingDeployment {

	/** The caller's name in the ledger. */
	String CALLER = "caller";

	/** Starts the caller, and sets the first encryption key. */
	void startCaller(String key) throws IOException;

	CallerClient caller();

	/** Returns the names of the running instances of {@code orders}. */
	List<String> instances() throws IOException;

	/** Shuts an instance down gracefully, and starts a replacement. */
	void restart(String instance) throws IOException;

	/** Kills an instance, and starts a replacement. */
	void kill(String instance) throws IOException;

	/** Sets the encryption key with which further instances start. */
	void storeKey(String key) throws IOException;

	@Override
	default void startLoad(int callsPerSecond) {
		caller().startLoad(callsPerSecond);
	}

	@Override
	default void stopLoad() {
		caller().stopLoad();
	}

}

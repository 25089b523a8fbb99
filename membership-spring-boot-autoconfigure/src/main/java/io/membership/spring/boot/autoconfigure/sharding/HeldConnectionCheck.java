package io.membership.spring.boot.autoconfigure.sharding;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.membership.support.manual.Manual;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Warns once of a call from a thread to which Spring has bound a database connection. If
 * such callers wait, they can take all of the connections that their keys' saves need.
 * Thread-safe.
 */
final class HeldConnectionCheck {

	private static final Logger logger = LoggerFactory.getLogger(HeldConnectionCheck.class);

	/** The types of the keys under which Spring binds a connection to a thread. */
	private final List<Class<?>> sources;

	private final AtomicBoolean isDone;

	HeldConnectionCheck() {
		ClassLoader loader = getClass().getClassLoader();
		this.sources = Stream.of("javax.sql.DataSource", "jakarta.persistence.EntityManagerFactory")
			.filter((name) -> ClassUtils.isPresent(name, loader))
			.<Class<?>>map((name) -> ClassUtils.resolveClassName(name, loader))
			.toList();
		this.isDone = new AtomicBoolean(!ClassUtils
			.isPresent("org.springframework.transaction.support.TransactionSynchronizationManager", loader));
	}

	void check(String job) {
		if (!this.isDone.get() && holdsConnection() && !this.isDone.getAndSet(true)) {
			logger.warn("A sharded job is called in a transaction or with an open EntityManager: name={}. Callers "
					+ "that hold a pooled connection while they wait can leave none for the job's loads and saves. "
					+ "Call the job outside the transaction, and set 'spring.jpa.open-in-view=false'. "
					+ Manual.see("sharding.md#set-up"), job);
		}
	}

	private boolean holdsConnection() {
		for (Object resource : TransactionSynchronizationManager.getResourceMap().keySet()) {
			if (this.sources.stream().anyMatch((source) -> source.isInstance(resource))) {
				return true;
			}
		}
		return false;
	}

}

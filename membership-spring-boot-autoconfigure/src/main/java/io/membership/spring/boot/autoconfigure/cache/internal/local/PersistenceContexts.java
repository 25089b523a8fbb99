package io.membership.spring.boot.autoconfigure.cache.internal.local;

import java.util.stream.Stream;

import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Tells whether the current thread has a JPA persistence context. Such a context is a
 * snapshot at every isolation level, because it returns the entities that it has already
 * read. This class also works without JPA and {@code spring-tx}.
 */
final class PersistenceContexts {

	static final boolean JPA_PRESENT = Stream
		.of("jakarta.persistence.EntityManager", "org.springframework.orm.jpa.EntityManagerHolder")
		.allMatch((name) -> ClassUtils.isPresent(name, PersistenceContexts.class.getClassLoader()));

	private PersistenceContexts() {
	}

	static boolean isAnyBound() {
		return JPA_PRESENT && Jpa.isAnyBound();
	}

	/** Isolates the references to JPA, which is optional. */
	private static final class Jpa {

		static boolean isAnyBound() {
			for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
				if (resource instanceof EntityManagerHolder holder && hasEntityManager(holder)) {
					return true;
				}
			}
			return false;
		}

		private static boolean hasEntityManager(EntityManagerHolder holder) {
			try {
				holder.getEntityManager();
				return true;
			}
			catch (IllegalStateException _) {
				// The holder of a stateless session has no EntityManager
				return false;
			}
		}

	}

}

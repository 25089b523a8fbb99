package io.membership.spring.boot.autoconfigure;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Records the lookups for which a thread of the library may need one of Spring's locks:
 * the creation of a singleton, and a search by type that Spring's cache cannot answer.
 * Lookups that a recorded lookup causes, such as those of a bean's dependencies, are not
 * recorded.
 */
@SuppressWarnings("serial") // never serialized
final class LookupRecordingBeanFactory extends DefaultListableBeanFactory {

	private static final ThreadLocal<Boolean> isInRecordedLookup = ThreadLocal.withInitial(() -> false);

	private final Collection<Lookup> lookups;

	/**
	 * Creates a bean factory.
	 * @param lookups receives the lookups, and must be thread-safe
	 */
	LookupRecordingBeanFactory(Collection<Lookup> lookups) {
		this.lookups = lookups;
	}

	@Override
	public Object getSingleton(String name, ObjectFactory<?> factory) {
		return recordIf(true, "creates " + name, () -> super.getSingleton(name, factory));
	}

	@Override
	public String[] getBeanNamesForType(@Nullable Class<?> type, boolean includeNonSingletons, boolean allowEagerInit) {
		return recordIf(allowEagerInit && !isCached(type, includeNonSingletons), "searches for " + type,
				() -> super.getBeanNamesForType(type, includeNonSingletons, allowEagerInit));
	}

	@Override
	public String[] getBeanNamesForType(ResolvableType type, boolean includeNonSingletons, boolean allowEagerInit) {
		// Spring passes a type without generics to the other method
		return recordIf(allowEagerInit && type.hasGenerics() && !isCached(type, includeNonSingletons),
				"searches for " + type, () -> super.getBeanNamesForType(type, includeNonSingletons, allowEagerInit));
	}

	/** Reads Spring's own cache, because Spring also removes searches from it. */
	private boolean isCached(@Nullable Object type, boolean includeNonSingletons) {
		Object cache = ReflectionTestUtils.getField(this,
				includeNonSingletons ? "allBeanNamesByType" : "singletonBeanNamesByType");
		return type != null && ((Map<?, ?>) Objects.requireNonNull(cache)).containsKey(type);
	}

	private <T> T recordIf(boolean mayLock, String action, Supplier<T> lookup) {
		String thread = Thread.currentThread().getName();
		if (!mayLock || !thread.startsWith("membership-") || isInRecordedLookup.get()) {
			return lookup.get();
		}
		this.lookups.add(new Lookup(thread.replaceFirst("membership-(\\d+-)?", ""), action, caller()));
		isInRecordedLookup.set(true);
		try {
			return lookup.get();
		}
		finally {
			isInRecordedLookup.remove();
		}
	}

	private static String caller() {
		return Stream.of(new Throwable().getStackTrace())
			.filter((frame) -> !frame.getClassName().equals(LookupRecordingBeanFactory.class.getName()))
			.map((frame) -> frame.getClassName() + ":" + frame.getLineNumber())
			.filter((frame) -> frame.startsWith("io.membership.") || frame.startsWith("org.springframework.cloud."))
			.findFirst()
			.orElse("unknown");
	}

	/**
	 * A lookup on a thread of the library.
	 *
	 * @param thread the thread's name, without the prefix and the port
	 * @param action "creates" and a bean name, or "searches for" and a type
	 * @param caller the nearest class and line of the library or of Spring Cloud
	 */
	record Lookup(String thread, String action, String caller) {

		@Override
		public String toString() {
			return "%nThe thread '%s' %s, at %s".formatted(this.thread, this.action, this.caller);
		}

	}

}

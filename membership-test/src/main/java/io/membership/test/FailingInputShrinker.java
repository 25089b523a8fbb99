package io.membership.test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Minimizes a list that causes a failure. It removes large chunks first and single
 * elements last, and keeps each removal after which the failure still occurs (Zeller's
 * delta debugging).
 */
final class FailingInputShrinker {

	private FailingInputShrinker() {
	}

	/**
	 * Returns the shortest failing list that was found.
	 * @param <T> the element type
	 * @param list a list that causes the failure
	 * @param fails tests whether a shorter list still causes the failure
	 */
	static <T> List<T> shrink(List<T> list, Predicate<List<T>> fails) {
		List<T> shortest = new ArrayList<>(list);
		for (int chunkSize = Math.max(1, shortest.size() / 2); chunkSize >= 1; chunkSize /= 2) {
			int from = 0;
			while (from < shortest.size()) {
				List<T> fewer = new ArrayList<>(shortest);
				fewer.subList(from, Math.min(from + chunkSize, shortest.size())).clear();
				if (fails.test(fewer)) {
					shortest = fewer;
				}
				else {
					from += chunkSize;
				}
			}
		}
		return List.copyOf(shortest);
	}

}

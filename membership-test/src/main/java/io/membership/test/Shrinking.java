package io.membership.test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Minimizes a list that causes a failure. It removes large chunks first and single
 * elements last, and keeps each removal after which the failure still occurs (Zeller's
 * delta debugging).
 */
final class Shrinking {

	private Shrinking() {
	}

	/**
	 * Returns the shortest failing list that was found.
	 * @param <T> the element type
	 * @param list a list that causes the failure
	 * @param goesWrong tests whether a shorter list still causes the failure
	 */
	static <T> List<T> shrink(List<T> list, Predicate<List<T>> goesWrong) {
		List<T> shortest = new ArrayList<>(list);
		for (int part = Math.max(1, shortest.size() / 2); part >= 1; part /= 2) {
			int from = 0;
			while (from < shortest.size()) {
				List<T> fewer = new ArrayList<>(shortest);
				fewer.subList(from, Math.min(from + part, shortest.size())).clear();
				if (goesWrong.test(fewer)) {
					shortest = fewer;
				}
				else {
					from += part;
				}
			}
		}
		return List.copyOf(shortest);
	}

}

package io.membership.support;

import org.jspecify.annotations.Nullable;

/** Compares references where {@code equals} would be wrong or slower. */
public final class Identity {

	private Identity() {
	}

	@SuppressWarnings("ReferenceEquality")
	public static boolean isSame(@Nullable Object one, @Nullable Object other) {
		return one == other;
	}

}

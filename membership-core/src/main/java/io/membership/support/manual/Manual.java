package io.membership.support.manual;

/**
 * Builds the sentence with which a log message or an error points to the manual. The
 * sentence names the manual, because a bare path reads like a file of the application.
 */
public final class Manual {

	private Manual() {
	}

	/**
	 * Returns a complete sentence that points to a section of the manual. Callers append
	 * it to format strings, so it must contain neither braces nor a percent sign.
	 * @param section the page and its anchor, such as {@code security.md#rotate-a-key}.
	 * Pass a string literal, so that the manual's tests can check that the section exists
	 */
	public static String see(String section) {
		return "See docs/" + section + " in the membership manual.";
	}

}

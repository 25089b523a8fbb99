package io.membership.benchmark;

import java.util.Locale;

import io.membership.benchmark.KeyCallers.Style;

/**
 * The calls of one column in the tables of calls by key.
 *
 * @param title the heading of the column
 * @param layout the cluster that receives the calls
 * @param keys the number of keys among which the callers choose
 * @param style how the callers wait
 * @param blockMillis how long a handler blocks
 * @param padding the number of characters that enlarge a request
 */
record KeyLoad(String title, Layout layout, int keys, Style style, int blockMillis, int padding) {

	/** Returns asynchronous calls of three members in one JVM. */
	static KeyLoad of(int keys) {
		return new KeyLoad(label(keys), Layout.THREE_IN_ONE_JVM, keys, Style.ASYNCHRONOUS, 0, 0);
	}

	static String label(int keys) {
		return (keys == 1) ? "1 key" : String.format(Locale.ROOT, "%,d keys", keys);
	}

	KeyLoad titled(String title) {
		return new KeyLoad(title, this.layout, this.keys, this.style, this.blockMillis, this.padding);
	}

	KeyLoad on(Layout layout) {
		return new KeyLoad(this.title, layout, this.keys, this.style, this.blockMillis, this.padding);
	}

	KeyLoad calledBy(Style style) {
		return new KeyLoad(this.title, this.layout, this.keys, style, this.blockMillis, this.padding);
	}

	KeyLoad blocking(int millis) {
		return new KeyLoad(this.title, this.layout, this.keys, this.style, millis, this.padding);
	}

	KeyLoad padded(int characters) {
		return new KeyLoad(this.title, this.layout, this.keys, this.style, this.blockMillis, characters);
	}

	/** Returns the same kind of calls with two members and few keys, for a test. */
	KeyLoad shrunk() {
		Layout two = (this.layout.jvms() > 1) ? new Layout(2, 1) : new Layout(1, 2);
		return new KeyLoad(this.title, two, Math.min(this.keys, 50), this.style, this.blockMillis, this.padding);
	}

	/**
	 * How the members of a cluster are spread over JVMs.
	 *
	 * @param jvms the number of JVMs
	 * @param membersPerJvm the number of members in each
	 */
	record Layout(int jvms, int membersPerJvm) {

		static final Layout THREE_IN_ONE_JVM = new Layout(1, 3);

		int members() {
			return this.jvms * this.membersPerJvm;
		}

	}

}

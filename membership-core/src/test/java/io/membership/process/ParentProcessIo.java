package io.membership.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Line-based communication with the parent process over standard input and output.
 */
public final class ParentProcessIo {

	private ParentProcessIo() {
	}

	/** Writes a line to the standard output. */
	public static void write(Object line) {
		System.out.println(line);
		System.out.flush();
	}

	/**
	 * Passes each input line to the reader, and halts this JVM when standard input is
	 * closed.
	 */
	public static void readUntilClosed(Consumer<String> reader) throws IOException {
		BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		String line = input.readLine();
		while (line != null) {
			reader.accept(line);
			line = input.readLine();
		}
		Runtime.getRuntime().halt(0);
	}

}

package io.membership.benchmark;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;

/**
 * The JVM of one product, so that no other product shares its heap or its compiled code.
 * It reads a command from each line of its input, and answers with a line of numbers.
 */
final class ProductProcess implements AutoCloseable {

	private static final String RESULT = "result ";

	private static final Duration TIMEOUT = Duration.ofMinutes(3);

	private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

	private final String name;

	private final ChildProcess process;

	/**
	 * Starts the JVM, and waits until its product is ready.
	 * @param command its main method must call {@link #serve}
	 */
	ProductProcess(String name, JavaCommand command) throws IOException, InterruptedException {
		this.name = name;
		this.process = command.start((line) -> {
			if (line.startsWith(RESULT)) {
				this.answers.add(line.substring(RESULT.length()));
			}
			else {
				System.out.println(line);
			}
		});
		awaitAnswer("its start");
	}

	/**
	 * Starts a product in this JVM, and answers commands until the input ends or one
	 * fails. It then ends the JVM and its servers, because the product's threads would
	 * keep them alive.
	 */
	static void serve(Callable<Commands> product) {
		int status = 1;
		try {
			Commands commands = product.call();
			IO.println(RESULT);
			for (String line = IO.readln(); line != null; line = IO.readln()) {
				String[] words = line.split(" ", -1);
				long[] answer = commands.run(words[0], Stream.of(words).skip(1).mapToInt(Integer::parseInt).toArray());
				IO.println(RESULT + LongStream.of(answer).mapToObj(String::valueOf).collect(Collectors.joining(" ")));
			}
			status = 0;
		}
		catch (Throwable ex) {
			Thread.currentThread().getThreadGroup().uncaughtException(Thread.currentThread(), ex);
		}
		ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
		Runtime.getRuntime().halt(status);
	}

	/** Returns how long the JIT compiler of this JVM has worked. */
	static long compilerMillis() {
		return ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
	}

	String name() {
		return this.name;
	}

	long pid() {
		return this.process.pid();
	}

	long[] ask(String command, long... arguments) throws IOException, InterruptedException {
		send(command, arguments);
		return receive(command);
	}

	/** Starts a command, whose answer {@link #receive} returns. */
	void send(String command, long... arguments) throws IOException {
		this.process
			.send(command + LongStream.of(arguments).mapToObj((each) -> " " + each).collect(Collectors.joining()));
	}

	long[] receive(String command) throws InterruptedException {
		return Stream.of(awaitAnswer("the command '" + command + "'").split(" ", -1))
			.mapToLong(Long::parseLong)
			.toArray();
	}

	private String awaitAnswer(String subject) throws InterruptedException {
		for (long second = 0; second < TIMEOUT.toSeconds() && this.process.isAlive(); second++) {
			String answer = this.answers.poll(1, TimeUnit.SECONDS);
			if (answer != null) {
				return answer;
			}
		}
		close();
		throw new IllegalStateException(this.name + " has not finished " + subject);
	}

	@Override
	public void close() {
		if (this.process.isAlive()) {
			ProcessHandle.of(pid()).ifPresent((jvm) -> jvm.descendants().forEach(ProcessHandle::destroyForcibly));
		}
		this.process.close();
	}

	/** Runs the commands in the product's JVM. */
	@FunctionalInterface
	interface Commands {

		long[] run(String command, int[] arguments) throws IOException;

	}

}

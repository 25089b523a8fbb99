package io.membership.concurrent;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which threads a shutdown must not wait for. */
class ThreadDeadlockTests {

	private static final int RECOGNIZED = 7;

	@Test
	void otherThreadsCanBeAwaited() {
		assertThat(Threads.cannotBeAwaited(new Thread(() -> {
		}))).isFalse();
		assertThat(Threads.cannotBeAwaited(Thread.currentThread())).isTrue();
	}

	@Test
	void shutdownHookCannotAwaitTheThreadThatExits() throws Exception {
		Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
				System.getProperty("java.class.path"), ExitingProgram.class.getName())
			.start();
		try {
			assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
			assertThat(process.exitValue()).isEqualTo(RECOGNIZED);
		}
		finally {
			process.destroyForcibly();
		}
	}

	static final class ExitingProgram {

		private ExitingProgram() {
		}

		public static void main(String[] arguments) {
			Thread exiting = Thread.currentThread();
			Runtime runtime = Runtime.getRuntime();
			runtime.addShutdownHook(new Thread(() -> runtime.halt(Threads.cannotBeAwaited(exiting) ? RECOGNIZED : 1)));
			System.exit(0);
		}

	}

}

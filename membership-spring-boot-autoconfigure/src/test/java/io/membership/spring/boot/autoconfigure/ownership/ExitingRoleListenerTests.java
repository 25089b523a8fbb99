package io.membership.spring.boot.autoconfigure.ownership;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

import io.membership.spring.boot.autoconfigure.FinishedJvm;
import io.membership.spring.boot.autoconfigure.internal.ShutdownDeadline;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a listener that calls {@link System#exit} when its instance loses the role. */
@Tag("slow")
class ExitingRoleListenerTests {

	@Test
	void listenerThatExitsDuringAShutdownDoesNotKeepTheRole(@TempDir Path directory)
			throws IOException, InterruptedException {
		assertThat(FinishedJvm.run(Application.class, directory).output()).contains("steps=[" + RoleCandidate.RELEASED);
	}

	/** Its listener exits only after the shutdown hook has stopped the role. */
	static final class Application {

		private Application() {
		}

		static void main() {
			CountDownLatch hasResigned = new CountDownLatch(1);
			RoleCandidate candidate = new RoleCandidate(() -> {
				hasResigned.await();
				System.exit(4);
			});
			Runtime.getRuntime().addShutdownHook(new Thread(() -> {
				ShutdownDeadline.Work listeners = candidate.role.resign();
				hasResigned.countDown();
				while (!listeners.hasEnded().getAsBoolean()) {
					Thread.onSpinWait();
				}
				System.out.println("steps=" + candidate.steps);
			}));
			System.exit(0);
		}

	}

}

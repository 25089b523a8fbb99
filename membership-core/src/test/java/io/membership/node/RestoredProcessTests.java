package io.membership.node;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.Membership;
import io.membership.process.ChildProcess;
import io.membership.process.JavaCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests processes that start with identical memory, as after a restore from one CRaC
 * checkpoint. The JVM then reseeds only its secure random generators.
 */
@Timeout(60)
@Tag("slow")
class RestoredProcessTests {

	@Test
	void eachProcessHasItsOwnBootId() throws IOException, InterruptedException {
		List<String> bootIds = new CopyOnWriteArrayList<>();
		try (ChildProcess process = JavaCommand.of(Restored.class)
			.withOptions("--add-opens=java.base/java.util=ALL-UNNAMED")
			.start(bootIds::add)) {
			process.await();
		}
		assertThat(bootIds).hasSize(2).doesNotHaveDuplicates();
	}

	/** Starts a node twice with the same state of the non-secure random generator. */
	static final class Restored {

		private Restored() {
		}

		public static void main(String[] arguments) throws ReflectiveOperationException {
			Field field = SplittableRandom.class.getDeclaredField("defaultGen");
			field.setAccessible(true);
			AtomicLong seeds = (AtomicLong) field.get(null);
			long checkpoint = seeds.get();
			for (int i = 0; i < 2; i++) {
				seeds.set(checkpoint);
				try (Membership node = Membership.builder().bindAddress("127.0.0.1").port(0).start()) {
					System.out.println(node.myself().bootId());
				}
			}
		}

	}

}

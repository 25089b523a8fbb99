package io.membership.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.process.ChildProcess;
import io.membership.process.StatusObservation;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests processes that are repeatedly paused and resumed.
 */
@RequiresNetworkNamespaces
class ProcessPauseFaults {

	private static final Duration TEST_DURATION = Duration.ofSeconds(12);

	@Test
	void repeatedSubSecondPausesCauseNoFalseDeath() throws Exception {
		long seed = System.nanoTime();
		Random random = new Random(seed);
		try (NamespaceCluster nodes = new NamespaceCluster()) {
			nodes.start(5);
			long begin = StatusObservation.now();
			long end = System.nanoTime() + TEST_DURATION.toNanos();
			int stops = 0;
			while (System.nanoTime() - end < 0) {
				List<MemberUri> members = new ArrayList<>(nodes.cluster().members());
				Collections.shuffle(members, random);
				try (ChildProcess.Pause first = nodes.cluster().pause(members.get(0));
						ChildProcess.Pause second = nodes.cluster().pause(members.get(1))) {
					// The pause lasts in real time
					TimeUnit.MILLISECONDS.sleep(50 + random.nextInt(850));
				}
				stops += 2;
			}
			Stopwatch watch = new Stopwatch();
			nodes.cluster().awaitConvergence();
			watch.print("after " + stops + " stops in " + TEST_DURATION.toSeconds() + " s, all see all alive");
			List<StatusObservation> doubts = nodes.cluster().observations().nonAliveSince(begin);
			System.out.println("measured: doubts in the storm: " + doubts.size());
			assertThat(doubts).as("seed " + seed).noneMatch((doubt) -> doubt.status() == MemberStatus.DEAD);
		}
	}

}

package io.membership.measure;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.membership.MemberStatus;
import io.membership.MemberUri;
import io.membership.Membership;
import io.membership.MembershipBuilder;
import io.membership.MembershipEvent;
import io.membership.process.StatusObservation;

/**
 * Child process that starts many nodes in quick succession and prints their convergence
 * time.
 */
final class ConvergenceTimingProcess {

	private static final long TIMEOUT_SECONDS = 60;

	private final int count;

	private final CountDownLatch complete;

	private final AtomicLong completed = new AtomicLong();

	private ConvergenceTimingProcess(int count) {
		this.count = count;
		this.complete = new CountDownLatch(count);
	}

	/**
	 * Starts the nodes and prints the convergence time in microseconds, measured from the
	 * first start and from the end of the last start.
	 * @param arguments whether extensions are on, and the number of nodes
	 */
	public static void main(String[] arguments) throws Exception {
		exitWithParent();
		new ConvergenceTimingProcess(Integer.parseInt(arguments[1])).run(Boolean.parseBoolean(arguments[0]));
		Runtime.getRuntime().halt(0);
	}

	private static void exitWithParent() {
		Thread watch = new Thread(() -> {
			try {
				while (System.in.read() >= 0) {
					// Discard input until the parent closes the stream
				}
			}
			catch (IOException ex) {
				System.err.println(ex);
			}
			Runtime.getRuntime().halt(1);
		}, "parent-watch");
		watch.setDaemon(true);
		watch.start();
	}

	private void run(boolean extensions) throws InterruptedException {
		List<Membership> nodes = new ArrayList<>();
		long begin = StatusObservation.now();
		for (int i = 0; i < this.count; i++) {
			MembershipBuilder builder = NodeProcess.builder(extensions, "127.0.0.1", 0);
			nodes.stream().findFirst().ifPresent((first) -> builder.seeds(first.myself().uri()));
			nodes.add(builder.listener(new AliveTracker()::onEvent).start());
		}
		long started = StatusObservation.now();
		if (this.complete.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
			System.out.println("took " + (this.completed.get() - begin) + " " + (this.completed.get() - started));
		}
		else {
			System.out.println(
					"gave up: " + this.complete.getCount() + " nodes do not see all after " + TIMEOUT_SECONDS + " s");
		}
	}

	/** Tracks the members that one node reports as alive. */
	private final class AliveTracker {

		private final Set<MemberUri> alive = new HashSet<>();

		void onEvent(MembershipEvent event) {
			if (event.member().status() == MemberStatus.ALIVE && this.alive.add(event.member().uri())
					&& this.alive.size() == ConvergenceTimingProcess.this.count) {
				ConvergenceTimingProcess.this.completed.accumulateAndGet(StatusObservation.now(), Math::max);
				ConvergenceTimingProcess.this.complete.countDown();
			}
		}

	}

}

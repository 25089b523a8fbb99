package io.membership.test.report;

import java.time.Duration;

import io.membership.test.Latency;
import io.membership.test.Link;
import io.membership.test.SimulatedMesh;

/**
 * The ways in which a member can be slow.
 */
enum SlowMemberMode {

	/**
	 * Inbound and outbound messages are held back, while the member's timers keep
	 * running.
	 */
	MESSAGES_WAIT {

		@Override
		void applyTo(SimulatedMesh cluster, int member, Duration duration) {
			long end = cluster.elapsed().plus(duration).toNanos();
			Latency usual = Link.LAN.latency();
			Link waiting = Link.LAN
				.withLatency((random) -> Math.max(0, end - cluster.elapsed().toNanos()) + usual.draw(random));
			cluster.network().into(member, waiting).outOf(member, waiting);
			cluster.after(duration, (now) -> now.network().into(member, null).outOf(member, null));
		}

	},

	/** The whole process is paused. */
	STANDS_STILL {

		@Override
		void applyTo(SimulatedMesh cluster, int member, Duration duration) {
			cluster.freeze(member, duration);
		}

	};

	abstract void applyTo(SimulatedMesh cluster, int member, Duration duration);

}

package io.membership.test.report;

import io.membership.test.SimulatedMesh;

/**
 * The ways in which a member can crash.
 */
enum CrashType {

	/**
	 * The process dies. Its host stays up and answers packets with ICMP port unreachable.
	 */
	PROCESS {

		@Override
		void applyTo(SimulatedMesh cluster, int member) {
			cluster.crash(member);
		}

	},

	/** The whole host fails and sends no response. */
	HOST {

		@Override
		void applyTo(SimulatedMesh cluster, int member) {
			cluster.crashHost(member);
		}

	};

	abstract void applyTo(SimulatedMesh cluster, int member);

}

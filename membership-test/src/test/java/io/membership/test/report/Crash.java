package io.membership.test.report;

import io.membership.test.SimulatedMesh;

/**
 * The ways in which a member can crash.
 */
enum Crash {

	/**
	 * The process dies. Its host stays up and answers packets with ICMP port unreachable.
	 */
	PROCESS {

		@Override
		void happenTo(SimulatedMesh mesh, int member) {
			mesh.crash(member);
		}

	},

	/** The whole host fails and sends no response. */
	HOST {

		@Override
		void happenTo(SimulatedMesh mesh, int member) {
			mesh.crashHost(member);
		}

	};

	abstract void happenTo(SimulatedMesh mesh, int member);

}

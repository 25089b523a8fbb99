package io.membership.swim.probe;

import java.util.function.Supplier;

import io.membership.MembershipOptions;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.ProtocolEnvironment;

/** The parts of a node that all its probes use. */
public record ProbeContext(ProtocolEnvironment environment, Supplier<MembershipOptions> options, PauseAwareClock clock,
		LocalHealth health, MemberTable table, ProbeRouting routing, PingSender sender, InflightProbes probes) {

}

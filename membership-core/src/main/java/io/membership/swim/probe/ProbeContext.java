package io.membership.swim.probe;

import java.util.function.Supplier;

import io.membership.MembershipOptions;
import io.membership.swim.state.AddressResolver;
import io.membership.swim.state.LocalHealth;
import io.membership.swim.state.MemberTable;
import io.membership.swim.state.PauseAwareClock;
import io.membership.swim.state.ProtocolOutput;
import io.membership.swim.state.Scheduler;

/** The parts of a node that all its probes use. */
public record ProbeContext(Scheduler scheduler, AddressResolver resolver, ProtocolOutput output,
		Supplier<MembershipOptions> options, PauseAwareClock clock, LocalHealth health, MemberTable table,
		ProbeRouting routing, PingSender sender, InflightProbes probes) {

}

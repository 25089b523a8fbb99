/**
 * Failure detection (SWIM §3.1 with the Lifeguard extensions). This package schedules and
 * runs direct and indirect probes, answers the probes of other members, and reports
 * failed members as suspect or dead. ICMP port unreachable errors and lifelines (idle TCP
 * connections) speed up the detection of crashes. Late ACKs raise the local health
 * multiplier, so that probing slows down under overload. This package is not public API.
 */
@NullMarked
package io.membership.swim.probe;

import org.jspecify.annotations.NullMarked;

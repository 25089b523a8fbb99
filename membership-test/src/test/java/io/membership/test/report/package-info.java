/**
 * The experiments and the generator for the simulation report, {@code
 * docs/simulation.md}.
 */
@NullMarked
package io.membership.test.report;

import org.jspecify.annotations.NullMarked;

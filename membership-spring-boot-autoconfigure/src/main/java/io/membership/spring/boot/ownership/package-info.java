/**
 * The annotation and the event for running a job or role on one instance of the cluster
 * at a time.
 */
@NullMarked
package io.membership.spring.boot.ownership;

import org.jspecify.annotations.NullMarked;

/**
 * Helpers for registering this application as a service instance. They detect its web
 * server, actuator and preferred address, and report why a registration or a status
 * change is not possible. Not API.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.discovery.internal.registration;

import org.jspecify.annotations.NullMarked;

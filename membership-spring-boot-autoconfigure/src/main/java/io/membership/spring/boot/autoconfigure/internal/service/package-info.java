/**
 * Not for programs: what a member says about its service, with or without Spring Cloud.
 */
@NullMarked
package io.membership.spring.boot.autoconfigure.internal.service;

import org.jspecify.annotations.NullMarked;

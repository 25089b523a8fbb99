/**
 * The behavior of exclusive work that every supported database must show. Each
 * {@code ...Contract} class covers one subject, and {@code ContractTests} runs them on
 * each database.
 */
@NullMarked
package io.membership.exclusive.contract;

import org.jspecify.annotations.NullMarked;

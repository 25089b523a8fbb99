/**
 * Examples that docs/testing.md quotes. They use only the public API.
 */
@NullMarked
package com.example.orders;

import org.jspecify.annotations.NullMarked;

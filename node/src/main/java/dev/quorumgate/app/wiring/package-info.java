/** Implements the interfaces of one top-level package with classes from the others. */
@NullMarked
package dev.quorumgate.app.wiring;

import org.jspecify.annotations.NullMarked;

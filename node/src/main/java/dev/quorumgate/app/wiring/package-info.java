/**
 * Adapters that connect the top-level packages, by implementing one package's interfaces with classes from other
 * packages.
 */
@NullMarked
package dev.quorumgate.app.wiring;

import org.jspecify.annotations.NullMarked;

/**
 * The rules as values: limits, expiry, sums and rights. A new rule key begins as a component of
 * {@link dev.quorumgate.state.rules.Rule}, and {@code gateway.rules} reads it from the document.
 */
@NullMarked
package dev.quorumgate.state.rules;

import org.jspecify.annotations.NullMarked;

/**
 * Seeded random request generators for differential testing. Start at
 * {@link dev.quorumgate.differential.random.RandomRequests}.
 */
@NullMarked
package dev.quorumgate.differential.random;

import org.jspecify.annotations.NullMarked;

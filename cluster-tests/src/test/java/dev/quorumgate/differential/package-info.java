/**
 * Differential testing against the real Pushgateway. Both gateways receive the same seeded random requests, and their
 * responses and subsequent scrapes are compared. {@link dev.quorumgate.differential.KnownDifferences} lists the
 * intentional differences. Used by {@code scripts/differential} and {@code DifferentialTest}. Start at
 * {@link dev.quorumgate.differential.GatewayPair}.
 */
@NullMarked
package dev.quorumgate.differential;

import org.jspecify.annotations.NullMarked;

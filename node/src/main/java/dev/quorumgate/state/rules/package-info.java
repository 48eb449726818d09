/**
 * Value types for the rules: limits, expiry, aggregation and permissions. To add a rule key, add a component to
 * {@link dev.quorumgate.state.rules.Rule}, and parse it in {@code gateway.rules}.
 */
@NullMarked
package dev.quorumgate.state.rules;

import org.jspecify.annotations.NullMarked;

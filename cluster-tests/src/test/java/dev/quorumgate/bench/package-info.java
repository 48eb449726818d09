/**
 * The end-to-end benchmark {@code scripts/bench}. It measures Quorumgate and the real Pushgateway in one run, and
 * prints medians and ratios. Start at {@link dev.quorumgate.bench.Bench}.
 */
@NullMarked
package dev.quorumgate.bench;

import org.jspecify.annotations.NullMarked;

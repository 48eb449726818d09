/**
 * Runs real nodes as processes, and drives them from outside with networks, signals and an HTTP client. Relies only on
 * the product's command line and HTTP API. Start at {@link dev.quorumgate.clustertests.harness.TestCluster}.
 */
@NullMarked
package dev.quorumgate.clustertests.harness;

import org.jspecify.annotations.NullMarked;

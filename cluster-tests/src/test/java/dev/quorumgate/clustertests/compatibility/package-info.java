/** Pushgateway compatibility tests that use real clients, a real Prometheus and a real Pushgateway. */
@NullMarked
package dev.quorumgate.clustertests.compatibility;

import org.jspecify.annotations.NullMarked;

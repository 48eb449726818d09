/**
 * Tests that acknowledged pushes survive and scrapes stay linearizable while processes crash, freeze or stop, and while
 * networks fail. {@code ChaosTest} mixes all faults.
 */
@NullMarked
package dev.quorumgate.clustertests.faults;

import org.jspecify.annotations.NullMarked;

/** Simulated networks and disks that a test can partition, slow down or fill. */
@NullMarked
package dev.quorumgate.clustertests.harness.machine;

import org.jspecify.annotations.NullMarked;

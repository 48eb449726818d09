/** Reads deployment files and guides, and runs what they describe. */
@NullMarked
package dev.quorumgate.clustertests.harness.shipped;

import org.jspecify.annotations.NullMarked;

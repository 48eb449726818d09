/** Cluster tests for large pushes, large commands and full heaps. */
@NullMarked
package dev.quorumgate.clustertests.limits;

import org.jspecify.annotations.NullMarked;

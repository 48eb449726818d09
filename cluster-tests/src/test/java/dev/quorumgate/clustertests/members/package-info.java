/** Cluster tests for adding, replacing and removing members, and for recovery after members are permanently lost. */
@NullMarked
package dev.quorumgate.clustertests.members;

import org.jspecify.annotations.NullMarked;

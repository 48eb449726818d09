/** Workarounds for Ratis defects. {@code docs/internals/ratis-workarounds.md} lists each defect. */
@NullMarked
package dev.quorumgate.cluster.raft.workaround;

import org.jspecify.annotations.NullMarked;

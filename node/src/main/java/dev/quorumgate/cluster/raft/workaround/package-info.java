/**
 * Workarounds for Ratis defects. {@code docs/internals/ratis-workarounds.md} lists each defect, and when its workaround
 * can be removed.
 */
@NullMarked
package dev.quorumgate.cluster.raft.workaround;

import org.jspecify.annotations.NullMarked;

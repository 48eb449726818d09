/** Takes, keeps and installs snapshots, and deletes the log that they replace. */
@NullMarked
package dev.quorumgate.cluster.raft.snapshot;

import org.jspecify.annotations.NullMarked;

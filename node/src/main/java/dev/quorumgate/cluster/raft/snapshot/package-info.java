/** Takes, retains and installs Raft snapshots, and purges the log entries that they cover. */
@NullMarked
package dev.quorumgate.cluster.raft.snapshot;

import org.jspecify.annotations.NullMarked;

/** Reads, validates and prepares the Ratis files while Ratis is not running. */
@NullMarked
package dev.quorumgate.cluster.raft.logfile;

import org.jspecify.annotations.NullMarked;

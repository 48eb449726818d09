/** Reads, checks and prepares the files of Ratis while it does not run. */
@NullMarked
package dev.quorumgate.cluster.raft.logfile;

import org.jspecify.annotations.NullMarked;

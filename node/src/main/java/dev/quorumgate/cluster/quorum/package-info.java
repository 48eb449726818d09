/** Decides which voters form a quorum, and how many of them may fail, if links between them are broken. */
@NullMarked
package dev.quorumgate.cluster.quorum;

import org.jspecify.annotations.NullMarked;

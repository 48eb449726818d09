/**
 * The API of the replicated log: callers append to a {@link dev.quorumgate.cluster.log.CommandLog}, and read from a
 * {@link dev.quorumgate.cluster.log.StateReader}. The exception types show whether a failed command may have been
 * stored.
 */
@NullMarked
package dev.quorumgate.cluster.log;

import org.jspecify.annotations.NullMarked;

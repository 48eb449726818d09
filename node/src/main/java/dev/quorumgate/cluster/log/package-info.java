/**
 * The replicated log as its users see it: they append to a {@link dev.quorumgate.cluster.log.CommandLog}, and read from
 * a {@link dev.quorumgate.cluster.log.StateReader}. The exceptions show whether a failed command may be stored.
 */
@NullMarked
package dev.quorumgate.cluster.log;

import org.jspecify.annotations.NullMarked;

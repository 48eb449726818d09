/**
 * The replicated log as its users see it: they append to a {@link dev.quorumgate.cluster.log.CommandLog}, and read from
 * a {@link dev.quorumgate.cluster.log.GroupsReader}. The exceptions say what is known about a command that failed.
 */
@NullMarked
package dev.quorumgate.cluster.log;

import org.jspecify.annotations.NullMarked;

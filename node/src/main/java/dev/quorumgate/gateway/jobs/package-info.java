/**
 * Whether jobs have run, and whether they worked. These are conclusions from a view and the time, and nothing here is stored.
 * {@link dev.quorumgate.gateway.jobs.GroupFacts} has those for one group, and {@link dev.quorumgate.gateway.jobs.JobTally} adds them up.
 */
@NullMarked
package dev.quorumgate.gateway.jobs;

import org.jspecify.annotations.NullMarked;

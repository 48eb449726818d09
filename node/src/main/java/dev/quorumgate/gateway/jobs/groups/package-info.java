/** Reads the run results of a job's groups, and assigns the groups to checks. It decides no state. */
@NullMarked
package dev.quorumgate.gateway.jobs.groups;

import org.jspecify.annotations.NullMarked;

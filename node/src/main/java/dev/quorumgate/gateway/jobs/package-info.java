/**
 * Job monitoring: determines whether jobs ran on time and succeeded. All results are derived from a state view and the
 * current time, and none are stored. {@code docs/internals/jobs.md} shows how the classes fit together.
 */
@NullMarked
package dev.quorumgate.gateway.jobs;

import org.jspecify.annotations.NullMarked;

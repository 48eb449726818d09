/**
 * Records when jobs and groups have run, and with what result. {@code gateway.jobs} derives the job states from these
 * records.
 */
@NullMarked
package dev.quorumgate.state.runs;

import org.jspecify.annotations.NullMarked;

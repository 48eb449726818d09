/** When jobs and groups have run, and with which result. These are facts; {@code gateway.jobs} draws the conclusions. */
@NullMarked
package dev.quorumgate.state.runs;

import org.jspecify.annotations.NullMarked;

/** The series of a family that changes one series at a time, as totals do. */
@NullMarked
package dev.quorumgate.state.series;

import org.jspecify.annotations.NullMarked;

/** Data structures for families whose series are updated individually, such as totals. */
@NullMarked
package dev.quorumgate.state.series;

import org.jspecify.annotations.NullMarked;

/**
 * Parses selectors, and matches them against grouping labels. Start at
 * {@link dev.quorumgate.state.select.GroupSelector}.
 */
@NullMarked
package dev.quorumgate.state.select;

import org.jspecify.annotations.NullMarked;

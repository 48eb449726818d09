/** Decides what the points of an OTLP export add to their totals, from what is remembered about their process. Start with {@link dev.quorumgate.state.exports.ProcessPoints}. */
@NullMarked
package dev.quorumgate.state.exports;

import org.jspecify.annotations.NullMarked;

/**
 * Adds the points of an OTLP export to their totals, using the stored state of their process. Start with
 * {@link dev.quorumgate.state.exports.ExportExecutor}.
 */
@NullMarked
package dev.quorumgate.state.exports;

import org.jspecify.annotations.NullMarked;

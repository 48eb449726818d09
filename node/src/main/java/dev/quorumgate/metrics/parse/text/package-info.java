/**
 * Parses the text format 0.0.4. {@link dev.quorumgate.metrics.parse.text.TextParser} reads line by line;
 * {@code openmetrics} shares most classes.
 */
@NullMarked
package dev.quorumgate.metrics.parse.text;

import org.jspecify.annotations.NullMarked;

/**
 * Parses Prometheus text format 0.0.4. Start at {@link dev.quorumgate.metrics.parse.text.TextParser}. The
 * {@code openmetrics} package reuses most of these classes.
 *
 * <p>{@code TextParser} accepts the text that Prometheus accepts in a scrape. It also corrects unambiguous artifacts of
 * shells, editors and Windows ({@code docs/reference/differences.md#request-bodies}).
 *
 * <p>The parser rejects:
 *
 * <ul>
 *   <li>a body that is a single comment, which happens when <code>curl -d &#64;FILE</code> strips the newlines from a
 *       file that starts with a comment;
 *   <li>a newline inside a label value, which Prometheus accepts but which usually indicates a missing quote;
 *   <li>look-alike characters, such as no-break spaces. The error names the character.
 * </ul>
 */
@NullMarked
package dev.quorumgate.metrics.parse.text;

import org.jspecify.annotations.NullMarked;

/**
 * Decompresses a push body and selects its parser. Each push format has a subpackage, and a case in
 * {@link dev.quorumgate.metrics.parse.PushBody}.
 *
 * <p>Invalid OpenMetrics is parsed as text 0.0.4, because clients rely on the Pushgateway doing so. An OpenMetrics
 * error can therefore go unnoticed and leave {@code x_total} untyped.
 *
 * <p>The first line of an error is the Pushgateway's message, so that searches for it still work. Most messages stay
 * under 600 bytes, because clients truncate them.
 */
@NullMarked
package dev.quorumgate.metrics.parse;

import org.jspecify.annotations.NullMarked;

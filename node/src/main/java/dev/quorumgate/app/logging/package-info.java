/**
 * Logs one line per event to stderr, in logfmt or JSON, with the same keys as the Pushgateway. Only this package uses
 * Logback directly. Start reading at {@link dev.quorumgate.app.logging.Logging}.
 */
@NullMarked
package dev.quorumgate.app.logging;

import org.jspecify.annotations.NullMarked;

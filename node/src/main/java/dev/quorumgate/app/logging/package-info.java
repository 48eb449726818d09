/**
 * Logs to standard error, one line for each event, in logfmt or JSON with the keys of the Pushgateway. Only this
 * package uses the logging library behind SLF4J. Start at {@link dev.quorumgate.app.logging.Logging}.
 */
@NullMarked
package dev.quorumgate.app.logging;

import org.jspecify.annotations.NullMarked;

package dev.quorumgate.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Limits each distinct Ratis warning to once every ten minutes. Ratis warns on every attempt to reach a member, which
 * would flood the log while a member is down. The first warning is kept because it names the cause, such as an unknown
 * host or an expired certificate.
 */
final class DuplicateWarningFilter extends Filter<ILoggingEvent> {
    private static final Duration SUPPRESSION_WINDOW = Duration.ofMinutes(10);
    private static final int KEYS_MAX = 256;

    /** Matches the parts that differ between duplicate warnings: counters, request IDs and log indexes. */
    private static final Pattern VARYING = Pattern.compile(" ?\\(Repeated [^)]*\\)|[\\p{XDigit}-]{36}|\\d+");

    /** The time at which each distinct warning was last logged, oldest first. */
    private final Map<String, Long> loggedMillis = new LinkedHashMap<>();

    @Override
    public FilterReply decide(ILoggingEvent event) {
        // A leader resends a rejected snapshot several times a second, and Ratis logs an error each time.
        boolean isFailedSnapshot =
                event.getLevel().equals(Level.ERROR) && event.getLoggerName().endsWith(".SnapshotInstallationHandler");
        return (isRatisWarning(event) || isFailedSnapshot)
                        && shouldSuppress(deduplicationKey(event), event.getTimeStamp())
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    static boolean isRatisWarning(ILoggingEvent event) {
        return event.getLevel().equals(Level.WARN) && event.getLoggerName().startsWith("org.apache.ratis.");
    }

    /**
     * Returns the event's message without its varying parts. Digits in the prefix are kept, because they belong to
     * member names.
     */
    private static String deduplicationKey(ILoggingEvent event) {
        String message = String.valueOf(event.getFormattedMessage());
        int prefixLength = Math.max(0, message.indexOf(": "));
        return message.substring(0, prefixLength)
                + VARYING.matcher(message.substring(prefixLength)).replaceAll("");
    }

    private synchronized boolean shouldSuppress(String key, long nowMillis) {
        Long previousMillis = loggedMillis.get(key);
        if (previousMillis != null && Math.abs(nowMillis - previousMillis) < SUPPRESSION_WINDOW.toMillis()) {
            return true;
        }
        loggedMillis.remove(key);
        loggedMillis.put(key, nowMillis);
        if (loggedMillis.size() > KEYS_MAX) {
            loggedMillis.remove(loggedMillis.keySet().iterator().next());
        }
        return false;
    }
}

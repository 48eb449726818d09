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
 * Lets each warning of Ratis pass once in ten minutes. Ratis warns at each attempt to reach a member, which would hide all other lines while
 * a member is down. The first warning stays, because it names the cause, such as an unknown host or an expired certificate.
 */
final class DuplicateWarningFilter extends Filter<ILoggingEvent> {
    private static final Duration PAUSE = Duration.ofMinutes(10);
    private static final int KINDS_MAX = 256;

    /** Counters, request IDs and log indexes differ between repetitions. */
    private static final Pattern VARYING = Pattern.compile(" ?\\(Repeated [^)]*\\)|[\\p{XDigit}-]{36}|\\d+");

    /** When each kind of warning was last logged, the oldest first. */
    private final Map<String, Long> loggedMillis = new LinkedHashMap<>();

    @Override
    public FilterReply decide(ILoggingEvent event) {
        // A leader resends a rejected snapshot several times a second, and Ratis logs an error each time.
        boolean isFailedSnapshot =
                event.getLevel().equals(Level.ERROR) && event.getLoggerName().endsWith(".SnapshotInstallationHandler");
        return (isWarningOfRatis(event) || isFailedSnapshot) && isRepeated(kind(event), event.getTimeStamp())
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }

    static boolean isWarningOfRatis(ILoggingEvent event) {
        return event.getLevel().equals(Level.WARN) && event.getLoggerName().startsWith("org.apache.ratis.");
    }

    /** A message begins with the names of the members, whose digits count. */
    private static String kind(ILoggingEvent event) {
        String message = String.valueOf(event.getFormattedMessage());
        int names = Math.max(0, message.indexOf(": "));
        return message.substring(0, names)
                + VARYING.matcher(message.substring(names)).replaceAll("");
    }

    private synchronized boolean isRepeated(String kind, long nowMillis) {
        Long before = loggedMillis.get(kind);
        if (before != null && Math.abs(nowMillis - before) < PAUSE.toMillis()) {
            return true;
        }
        loggedMillis.remove(kind);
        loggedMillis.put(kind, nowMillis);
        if (loggedMillis.size() > KINDS_MAX) {
            loggedMillis.remove(loggedMillis.keySet().iterator().next());
        }
        return false;
    }
}

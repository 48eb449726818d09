package dev.quorumgate.app.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.quorumgate.cluster.model.FencingState;
import java.util.List;

/**
 * Suppresses the Ratis warnings that accompany an unreachable member, a leader change, a process pause or a catch-up,
 * because other log lines report these events. Keeps warnings that add a cause, such as an unknown host or a rejected
 * certificate.
 */
final class RatisNoiseFilter extends Filter<ILoggingEvent> {
    private static final List<String> PHRASES = List.of(
            "Follower failed (request=null",
            "APPEND_ENTRIES onError",
            "appendEntries, errorCount=",
            "received INCONSISTENCY reply",
            "received NOT_LEADER reply",
            " < currentTerm = ",
            "lastRpcResponseTime=",
            "is interrupted: java.lang.InterruptedException",
            "Failed to resetClient",
            "Unexpected long sleep",
            "Timed out gracefully shutting down connection",
            "CANCELLED: RST_STREAM",
            "UNAVAILABLE: Network closed",
            "UNAVAILABLE: Channel shutdown",
            "Connection refused",
            FencingState.OUT_OF_SERVICE);

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return DuplicateWarningFilter.isRatisWarning(event)
                        && PHRASES.stream().anyMatch(String.valueOf(event.getFormattedMessage())::contains)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}

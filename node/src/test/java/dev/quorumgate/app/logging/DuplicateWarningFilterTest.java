package dev.quorumgate.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DuplicateWarningFilterTest {
    private static final String RATIS = "org.apache.ratis.grpc.server.GrpcLogAppender";
    private static final String REFUSED = "n1->n3-Handler: Failed appendEntries: Connection refused, errorCount=1";

    private final DuplicateWarningFilter filter = new DuplicateWarningFilter();

    @Test
    void logsRepeatedRatisWarningOncePerTenMinutes() {
        String repeated =
                "n1->n3-Handler: Failed appendEntries (Repeated 42 times in the last 5.005s): Connection refused, errorCount=77";

        assertThat(passesFilter(RATIS, Level.WARN, REFUSED, 0)).isTrue();
        assertThat(passesFilter(RATIS, Level.WARN, repeated, 9)).isFalse();
        assertThat(passesFilter(RATIS, Level.WARN, repeated, 10)).isTrue();
        assertThat(passesFilter(RATIS, Level.WARN, REFUSED, 11)).isFalse();
    }

    @Test
    void logsEventWithDifferentMemberCauseLevelOrLogger() {
        passesFilter(RATIS, Level.WARN, REFUSED, 0);

        assertThat(passesFilter(RATIS, Level.WARN, REFUSED.replace("n3", "n2"), 0))
                .isTrue();
        assertThat(passesFilter(RATIS, Level.WARN, REFUSED.replace("refused", "reset"), 0))
                .isTrue();
        assertThat(passesFilter(RATIS, Level.ERROR, REFUSED, 0)).isTrue();
        assertThat(passesFilter("dev.quorumgate.Any", Level.WARN, REFUSED, 0)).isTrue();
    }

    @Test
    void logsRepeatedSnapshotFailureOnce() {
        String installer = "org.apache.ratis.server.impl.SnapshotInstallationHandler";
        for (int minute = 0; minute < 2; minute++) {
            assertThat(passesFilter(installer, Level.ERROR, "n1: installSnapshot failed", minute))
                    .isEqualTo(minute == 0);
            assertThat(passesFilter(RATIS, Level.WARN, "n1: Failed chunk:" + UUID.randomUUID(), minute))
                    .isEqualTo(minute == 0);
        }
    }

    private boolean passesFilter(String logger, Level level, String message, int minute) {
        LoggingEvent event = new LoggingEvent();
        event.setLoggerName(logger);
        event.setLevel(level);
        event.setMessage(message);
        event.setTimeStamp(Duration.ofMinutes(minute).toMillis());
        return filter.decide(event) != FilterReply.DENY;
    }
}

package dev.quorumgate.app.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.LoggerContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;

class AsyncConsoleAppenderTest {
    private static final int CAPACITY = 16_384;

    private final LoggerContext context = new LoggerContext();
    private final Logger logger = context.getLogger("test");
    private final CompletableFuture<Boolean> readerUnblocked = new CompletableFuture<>();
    private final List<String> written = Collections.synchronizedList(new ArrayList<>());
    private final AsyncConsoleAppender console =
            new AsyncConsoleAppender(context, new LineEncoder(new LogfmtLine()), line -> {
                readerUnblocked.join();
                written.add(new String(line, StandardCharsets.UTF_8));
            });

    @BeforeEach
    void start() {
        console.start();
        context.getLogger("test").addAppender(console);
    }

    @AfterEach
    void stop() {
        readerUnblocked.complete(true);
        console.stop();
    }

    @Test
    void blockedConsoleDropsOnlyOverflowAndKeepsExitReason() {
        logRepeatedly(CAPACITY, "line");
        assertThat(console.droppedLines()).isZero();
        logRepeatedly(100, "overflow");
        assertThat(console.droppedLines()).isBetween(99L, 100L);

        readerUnblocked.complete(true);
        console.stopWithLastLine("reason".getBytes(StandardCharsets.UTF_8));

        assertThat(written)
                .hasSize(CAPACITY + 102 - (int) console.droppedLines())
                .endsWith("reason");
        assertThat(written.get(written.size() - 2)).contains("dropped " + console.droppedLines() + " log lines");
    }

    @Test
    void dropsLinesOverQueueByteLimitAndResumesLogging() {
        logRepeatedly(2000, "x".repeat(4096));
        long kept = 2000 - console.droppedLines();
        assertThat(kept).isLessThan(AsyncConsoleAppender.BYTES_MAX / 4096);

        readerUnblocked.complete(true);
        await().until(() -> written.size() == kept);
        logRepeatedly(1, "again");

        await().until(() -> written.get(written.size() - 1).contains("again"));
    }

    @Tag("slow")
    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void blockedConsoleDoesNotPreventShutdown() {
        logRepeatedly(1, "line");
        console.stop();

        assertThat(written).isEmpty();
    }

    @Test
    void logsOnlyRatisWarningsWithNewCause() {
        console.addFilter(new RatisNoiseFilter());
        context.getLogger("org.apache.ratis.Any").addAppender(console);
        Logger ratis = context.getLogger("org.apache.ratis.Any");

        ratis.warn("n1->n2: Follower failed (request=null, errorCount=1)");
        ratis.warn("n1->n2: Failed appendEntries: UNAVAILABLE: Unable to resolve host n2");
        ratis.warn("n1->n3: Failed requestVote: UNAVAILABLE: member n3 has taken itself out of service");
        logger.warn("this node has taken itself out of service");
        stop();

        assertThat(String.join("", written))
                .contains("Unable to resolve", "this node has taken itself out of service")
                .doesNotContain("Follower failed", "member n3");
    }

    private void logRepeatedly(int count, String message) {
        IntStream.range(0, count).forEach(i -> logger.info(message));
    }
}

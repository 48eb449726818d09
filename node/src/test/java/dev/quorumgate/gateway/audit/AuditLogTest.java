package dev.quorumgate.gateway.audit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.request.Client;
import dev.quorumgate.gateway.request.CommandAppender;
import dev.quorumgate.gateway.request.RequestLine;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushPolicy;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks that a multi-step command appears in the audit log even if the receiving node never sees it complete. */
class AuditLogTest {
    private static final Actor ACTOR = new Actor("audit-log-test", "here");

    private final Logger logger = (Logger) LoggerFactory.getLogger(AuditLog.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void attachLogAppender() {
        log.start();
        logger.setLevel(ch.qos.logback.classic.Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void detachLogAppender() {
        logger.detachAppender(log);
    }

    @Test
    void logsStartAndCompletionOfMultiStepWipe() {
        CompletableFuture<Outcome> lastStep = new CompletableFuture<>();

        CompletableFuture<Outcome> wipe = appendWithStepOutcomes(
                new Command.Wipe(),
                CompletableFuture.completedFuture(new Outcome.Unfinished(7, 0, Outcome.ACCEPTED)),
                lastStep);
        assertThat(auditLines()).singleElement().asString().contains("wipe", "begun");
        lastStep.complete(new Outcome.Accepted(9000, Optional.empty()));

        assertThat(wipe).isCompleted();
        assertThat(auditLines()).hasSize(2).last().asString().contains("wipe", "done", "9000");
    }

    @Test
    void logsCompletedStepsOfInterruptedRestore() {
        Command restore = TestPushes.restore(
                IntStream.range(0, 1200).mapToObj(i -> TestPushes.key("j" + i)).toList(), PushPolicy.CHECKED);

        CompletableFuture<Outcome> outcome = appendWithStepOutcomes(
                restore,
                CompletableFuture.completedFuture(new Outcome.Restored(500, 0, Reason.NONE)),
                CompletableFuture.failedFuture(new StoreFullException("the heap is full")));

        assertThat(outcome).isCompletedExceptionally();
        assertThat(auditLines()).singleElement().asString().contains("restore", "done", "500");
    }

    private static CompletableFuture<Outcome> appendWithStepOutcomes(
            Command command, CompletableFuture<Outcome> first, CompletableFuture<Outcome> second) {
        Iterator<CompletableFuture<Outcome>> outcomes = List.of(first, second).iterator();
        Client client = new Client(
                true,
                List.of(),
                false,
                ACTOR,
                RequestLine.NONE,
                Optional.empty(),
                () -> Client.WaitTimes.NONE,
                () -> false,
                Runnable::run);
        return new CommandAppender((step, waited, isWanted) -> outcomes.next()).append(client, command);
    }

    /** Returns only this test's audit log lines, because other tests write to the same logger. */
    private List<String> auditLines() {
        synchronized (log) {
            return log.list.stream()
                    .map(event -> event.getKeyValuePairs().toString())
                    .filter(line -> line.contains(ACTOR.user()))
                    .toList();
        }
    }
}

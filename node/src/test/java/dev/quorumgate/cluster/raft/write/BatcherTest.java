package dev.quorumgate.cluster.raft.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.log.CommandAbandonedException;
import dev.quorumgate.cluster.log.CommandTooLargeException;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that commands are sent in batches, and that each command gets exactly one correct outcome. The test controls
 * the result of each attempt.
 */
@Tag("slow")
class BatcherTest {
    /** A batch that the batcher has sent, with the result future that the test completes. */
    private record SentBatch(Proposal proposal, CompletableFuture<ProposeResult> result) {
        int size() throws IOException {
            return CommandCodec.decode(0, ByteBuffer.wrap(proposal.entry()))
                    .commands()
                    .size();
        }

        void accept() throws IOException {
            accept(Collections.nCopies(size(), Outcome.ACCEPTED));
        }

        void accept(List<Outcome> outcomes) {
            result.complete(new ProposeResult.Applied(OutcomeCodec.encode(outcomes)));
        }
    }

    private static final int COMMAND_BYTES_MAX = 1000;

    private final BlockingQueue<SentBatch> sent = new LinkedBlockingQueue<>();
    private Batcher batcher = newBatcher(Duration.ofSeconds(30));

    @AfterEach
    void close() {
        batcher.close();
    }

    @Test
    void sendsSingleCommandImmediately() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        awaitNextBatch().accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void rejectsCommandsWhileNodeBelongsToAnotherCluster() {
        batcher.close();
        batcher = new Batcher(
                COMMAND_BYTES_MAX,
                Duration.ofSeconds(30),
                SuspendAwareInstant::now,
                () -> Optional.of("claimed"),
                senderOf(this::send));

        assertThat(batcher.append(delete("a")))
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .havingCause()
                .isExactlyInstanceOf(NotAppendedException.class)
                .withMessage("claimed");
        assertThat(sent).isEmpty();
    }

    @Test
    void retriesBatchAfterAttemptTimesOut() throws Exception {
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        AtomicInteger checks = new AtomicInteger();
        batcher.close();
        batcher = new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(30), now::get, Optional::empty, new StubSender() {
            @Override
            public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                SentBatch attempt = new SentBatch(proposal, new CompletableFuture<>());
                sent.add(attempt);
                return attempt.result();
            }

            @Override
            public void timeOutAttempt(CompletableFuture<ProposeResult> attempt) {
                attempt.complete(new ProposeResult.Unknown("overdue"));
            }

            @Override
            public void abortStaleAttempts() {
                checks.incrementAndGet();
            }
        });
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));
        SentBatch first = awaitNextBatch();
        await().until(() -> checks.get() >= 2);
        assertThat(first.result()).isNotDone();

        now.set(new SuspendAwareInstant(0, RaftSettings.ATTEMPT_TIMEOUT.toMillis()));

        SentBatch second = awaitNextBatch();
        second.accept();
        assertThat(second.proposal().id()).isEqualTo(first.proposal().id());
        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void retriesDeferredCommandInNewBatch() throws Exception {
        List<SentBatch> inFlight = fillPipeline();
        CompletableFuture<Outcome> light = batcher.append(delete("light"));
        CompletableFuture<Outcome> heavy = batcher.append(delete("heavy"));
        inFlight.get(0).accept();
        SentBatch first = awaitNextBatch();

        first.accept(List.of(Outcome.ACCEPTED, Outcome.ACCEPTED, new Outcome.Deferred()));
        SentBatch second = awaitNextBatch();
        second.accept(List.of(new Outcome.Deferred()));
        SentBatch third = awaitNextBatch();

        assertThat(light.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThat(heavy).isNotDone();
        assertThat(List.of(first, second, third))
                .extracting(each -> each.proposal().id())
                .doesNotHaveDuplicates();
        third.accept();
        assertThat(heavy.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void batchesCommandsQueuedBehindInFlightBatches() throws Exception {
        List<SentBatch> inFlight = fillPipeline();
        List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            waiting.add(batcher.append(delete("waiting" + i)));
        }
        assertThat(sent).isEmpty();

        inFlight.get(0).accept();
        SentBatch batch = awaitNextBatch();

        assertThat(batch.size()).isEqualTo(1 + 50);
        batch.accept();
        for (CompletableFuture<Outcome> outcome : waiting) {
            assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        }
    }

    @Test
    void returnsSeparateOutcomeForEachCommand() throws Exception {
        List<SentBatch> inFlight = fillPipeline();
        CompletableFuture<Outcome> first = batcher.append(delete("a"));
        CompletableFuture<Outcome> second = batcher.append(delete("b"));

        inFlight.get(0).accept();
        awaitNextBatch()
                .accept(List.of(
                        Outcome.ACCEPTED,
                        Outcome.ACCEPTED,
                        new Outcome.Rejected(Outcome.Cause.LIMIT, Reason.of("no"), 0)));

        assertThat(first.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThat(second.get(60, TimeUnit.SECONDS))
                .isEqualTo(new Outcome.Rejected(Outcome.Cause.LIMIT, Reason.of("no"), 0));
    }

    @Test
    void retriesWithSameIdsIfOutcomeIsUnknown() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        SentBatch first = awaitNextBatch();
        first.result.complete(new ProposeResult.Unknown("the leader went away"));
        SentBatch second = awaitNextBatch();
        second.result.completeExceptionally(new IllegalStateException("broken"));
        SentBatch third = awaitNextBatch();
        third.accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        for (SentBatch retry : List.of(second, third)) {
            assertThat(retry.proposal.id().callId())
                    .isEqualTo(first.proposal.id().callId());
            assertThat(retry.proposal.id().clientId())
                    .isEqualTo(first.proposal.id().clientId());
            assertThat(retry.proposal.entry()).isEqualTo(first.proposal.entry());
        }
    }

    @Test
    void reportsNotAppendedIfAllAttemptsAreRejected() {
        batcher.close();
        batcher = new Batcher(
                COMMAND_BYTES_MAX,
                Duration.ofMillis(100),
                SuspendAwareInstant::now,
                Optional::empty,
                senderOf((proposal, timeout) ->
                        CompletableFuture.completedFuture(new ProposeResult.NotAppended("no leader"))));

        // A command that times out while it is being sent gets an unknown outcome.
        await().untilAsserted(() -> assertThatThrownBy(
                        () -> batcher.append(delete("a")).join())
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("no leader"));
    }

    @Test
    void failsFastAfterLongPeriodWithoutLeader() {
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        AtomicInteger attempts = new AtomicInteger();
        batcher.close();
        batcher = new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(6), now::get, Optional::empty, new StubSender() {
            @Override
            public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                attempts.incrementAndGet();
                return CompletableFuture.completedFuture(new ProposeResult.NotAppended("no leader"));
            }

            @Override
            public Duration timeWithoutLeader() {
                return Duration.ofMinutes(1);
            }
        });

        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));
        now.set(new SuspendAwareInstant(0, 999));
        int before = attempts.get();
        await().until(() -> attempts.get() > before + 1);
        assertThat(outcome).isNotDone();
        now.set(new SuspendAwareInstant(0, 1000));

        assertThatThrownBy(() -> outcome.get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("it waited 1 s: no leader");
    }

    @Test
    void outcomeIsUnknownIfAnyAttemptMayHaveBeenStored() {
        batcher.close();
        batcher = newBatcher(Duration.ofMillis(300));
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        await().until(() -> {
            SentBatch batch = sent.poll();
            if (batch != null) {
                batch.result.complete(
                        sent.isEmpty() ? new ProposeResult.Unknown("lost") : new ProposeResult.NotAppended("no"));
            }
            return outcome.isDone();
        });

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void outcomeIsUnknownIfCommandTimesOutInFlight() {
        batcher.close();
        batcher = newBatcher(Duration.ofMillis(100));

        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void timesOutCommandsThatWereNeverSent() throws Exception {
        batcher.close();
        batcher = newBatcher(Duration.ofMillis(100));
        fillPipeline();

        CompletableFuture<Outcome> outcome = batcher.append(delete("late"));

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(NotAppendedException.class);
    }

    @Test
    void acceptsNewCommandsAfterBatchTimeout() throws Exception {
        batcher.close();
        batcher = newBatcher(Duration.ofSeconds(3));
        List<SentBatch> inFlight = fillPipeline();
        CompletableFuture<Outcome> late = batcher.append(delete("late"));
        assertThatThrownBy(late::join).hasCauseInstanceOf(NotAppendedException.class);

        inFlight.forEach(each -> each.result.complete(new ProposeResult.Unknown("too late")));
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));
        awaitNextBatch().accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    /**
     * A client retries a failed command, possibly through another node, so the original must not be stored afterward.
     */
    @Test
    void neverRetriesACommandReportedAsNotStored() throws Exception {
        batcher.close();
        batcher = newBatcher(Duration.ofSeconds(6));
        List<SentBatch> inFlight = fillPipeline();
        CompletableFuture<Outcome> early = batcher.append(delete("early"));
        await().pollDelay(Duration.ofSeconds(4)).until(() -> true);
        CompletableFuture<Outcome> late = batcher.append(delete("late"));
        inFlight.forEach(each -> each.result.complete(new ProposeResult.NotAppended("no leader")));

        while (!early.isDone()) {
            SentBatch next = sent.poll(10, TimeUnit.MILLISECONDS);
            if (next != null) {
                next.result.complete(new ProposeResult.NotAppended("no leader"));
            }
        }
        SentBatch next = awaitNextBatch();
        List<Command> commands =
                CommandCodec.decode(0, ByteBuffer.wrap(next.proposal.entry())).commands();
        while (commands.contains(delete("early"))) {
            // The command was in flight when it timed out, so its outcome is unknown.
            assertThatThrownBy(early::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            next.result.complete(new ProposeResult.NotAppended("no leader"));
            next = awaitNextBatch();
            commands = CommandCodec.decode(0, ByteBuffer.wrap(next.proposal.entry()))
                    .commands();
        }
        next.accept();

        assertThat(commands).containsExactly(delete("late"));
        assertThat(late.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    /** The client that cancelled the command may have sent a newer push through another node. */
    @Test
    void dropsACancelledCommandBeforeSending() throws Exception {
        List<SentBatch> inFlight = fillPipeline();
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        CompletableFuture<Outcome> other = batcher.append(delete("other"));
        isWanted.set(false);

        inFlight.get(0).accept();
        SentBatch next = awaitNextBatch();
        next.accept();

        assertThatThrownBy(abandoned::join).hasCauseInstanceOf(CommandAbandonedException.class);
        assertThat(other.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThat(decodeCommands(next)).containsExactly(delete("pipe"), delete("other"));
    }

    @Test
    void dropsCancelledCommandAfterRejectedAttempt() throws Exception {
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        SentBatch first = awaitNextBatch();
        isWanted.set(false);
        first.result.complete(new ProposeResult.NotAppended("no leader"));

        assertThatThrownBy(abandoned::join).hasCauseInstanceOf(CommandAbandonedException.class);
        assertNextCommandSentAlone();
    }

    /**
     * The cancelled batch may already be in the log, so its outcome is unknown, but a retry could only store it late.
     */
    @Test
    void doesNotRetryACancelledBatch() throws Exception {
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        SentBatch first = awaitNextBatch();
        isWanted.set(false);
        first.result.complete(new ProposeResult.Unknown("the leader went away"));

        assertThatThrownBy(abandoned::join)
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the leader went away");
        assertNextCommandSentAlone();
    }

    /** A retry for the batch's remaining clients must not store a cancelled push after newer pushes. */
    @Test
    void retryOmitsCancelledCommands() throws Exception {
        List<SentBatch> inFlight = fillPipeline();
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        CompletableFuture<Outcome> other = batcher.append(delete("other"));
        inFlight.get(0).accept();

        SentBatch first = awaitNextBatch();
        isWanted.set(false);
        first.result.complete(new ProposeResult.Unknown("the leader went away"));
        SentBatch second = awaitNextBatch();
        second.accept();

        assertThat(second.proposal.id().callId()).isEqualTo(first.proposal.id().callId());
        assertThat(decodeCommands(first)).containsExactly(delete("pipe"), delete("abandoned"), delete("other"));
        assertThat(decodeCommands(second))
                .hasSize(3)
                .contains(delete("pipe"), delete("other"))
                .doesNotContain(delete("abandoned"));
        assertThat(other.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThatThrownBy(abandoned::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void dropsCommandsThatTimedOutDuringMachineSuspend() throws Exception {
        batcher.close();
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        batcher =
                new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(30), now::get, Optional::empty, senderOf(this::send));
        CompletableFuture<Outcome> rejected = batcher.append(delete("refused"));
        SentBatch first = awaitNextBatch();
        CompletableFuture<Outcome> unknown = batcher.append(delete("unknown"));
        SentBatch second = awaitNextBatch();

        // The monotonic clock stops while the machine is suspended.
        now.set(new SuspendAwareInstant(0, 60_000));
        first.result.complete(new ProposeResult.NotAppended("no leader"));
        second.result.complete(new ProposeResult.Unknown("the leader went away"));

        assertThatThrownBy(rejected::join).isInstanceOf(CompletionException.class);
        assertThatThrownBy(unknown::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertNextCommandSentAlone();
    }

    @Test
    void outcomeIsUnknownIfReplyIsMalformed() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        awaitNextBatch().accept(List.of());

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        CompletableFuture<Outcome> another = batcher.append(delete("b"));
        awaitNextBatch().accept();
        assertThat(another.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void retriesIfSenderThrows() {
        batcher.close();
        AtomicInteger attempts = new AtomicInteger();
        batcher = new Batcher(
                COMMAND_BYTES_MAX,
                Duration.ofSeconds(30),
                SuspendAwareInstant::now,
                Optional::empty,
                senderOf((proposal, timeout) -> {
                    if (attempts.incrementAndGet() <= 3) {
                        throw new IllegalStateException("broken");
                    }
                    return CompletableFuture.completedFuture(
                            new ProposeResult.Applied(OutcomeCodec.encode(List.of(Outcome.ACCEPTED))));
                }));

        assertThat(batcher.append(delete("a")).join()).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void fullQueueRejectsLargeCommandsButAdmitsSmallCommands() {
        batcher.close();
        batcher = new Batcher(
                1 << 20,
                Duration.ofSeconds(30),
                SuspendAwareInstant::now,
                Optional::empty,
                senderOf((proposal, timeout) -> new CompletableFuture<>()));
        Command large = TestPushes.failure(TestPushes.key("a"), "x".repeat(1_000_000));

        CompletableFuture<Outcome> tooMany = Stream.generate(() -> batcher.append(large))
                .limit(1000)
                .filter(CompletableFuture::isDone)
                .findFirst()
                .orElseThrow();

        assertThatThrownBy(tooMany::join)
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("this node is already holding 67 other pushes");
        Command small = TestPushes.failure(TestPushes.key("a"), "x".repeat(50_000));
        for (int i = 0; i < 5; i++) { // the last few exceed the budget for large commands
            assertThat(batcher.append(small)).isNotDone();
        }
    }

    @Test
    void rejectsOversizedCommand() {
        Command large = TestPushes.failure(TestPushes.key("a"), "x".repeat(COMMAND_BYTES_MAX));

        assertThatThrownBy(() -> batcher.append(large).join()).hasCauseInstanceOf(CommandTooLargeException.class);
        assertThat(sent).isEmpty();
    }

    /** The other commands in the batch must not wait for the unreadable command to time out. */
    @Test
    void unreadableCommandDoesNotFailRestOfBatch() throws Exception {
        List<SentBatch> inFlight = fillPipeline();
        List<CompletableFuture<Outcome>> readable = List.of(batcher.append(delete("a")), batcher.append(delete("b")));
        CompletableFuture<Outcome> unreadable = batcher.append(delete("unreadable"));
        CompletableFuture<Outcome> last = batcher.append(delete("c"));
        inFlight.forEach(pending ->
                pending.result.complete(new ProposeResult.Applied(OutcomeCodec.encode(List.of(Outcome.ACCEPTED)))));

        await().until(() -> {
            SentBatch next = sent.poll();
            if (next != null) {
                boolean hasUnreadable = CommandCodec.decode(0, ByteBuffer.wrap(next.proposal.entry()))
                        .commands()
                        .contains(delete("unreadable"));
                if (hasUnreadable) {
                    next.result.complete(new ProposeResult.Unreadable("the leader, n1, cannot read it"));
                } else {
                    next.accept();
                }
            }
            return unreadable.isDone() && last.isDone();
        });

        assertThatThrownBy(unreadable::join)
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("the leader, n1, cannot read it");
        for (CompletableFuture<Outcome> pending : readable) {
            assertThat(pending.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        }
        assertThat(last.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    /** A previous leader may have stored the batch that the current leader cannot read. */
    @Test
    void keepsRetryingUnreadableBatchAfterUnknownOutcome() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        awaitNextBatch().result.complete(new ProposeResult.Unknown("the leader went away"));
        awaitNextBatch().result.complete(new ProposeResult.Unreadable("the next one cannot read it"));
        awaitNextBatch().accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void queuedCommandsDoNotTimeOutWhileBatchesAreStored() throws Exception {
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        batcher.close();
        batcher =
                new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(6), now::get, Optional::empty, senderOf(this::send));
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 1200; i++) {
            outcomes.add(batcher.append(delete("a")));
        }

        int batches = 0;
        for (int accepted = 0; accepted < outcomes.size(); batches++) {
            SentBatch next = awaitNextBatch();
            now.set(now.get().minus(Duration.ofSeconds(-2)));
            next.accept();
            accepted += next.size();
            outcomes.get(accepted - 1).join();
        }

        assertThat(2 * batches).as("seconds").isGreaterThan(12);
        assertThat(outcomes).allMatch(outcome -> outcome.join().equals(Outcome.ACCEPTED));
    }

    @Test
    void cancelsAttemptWhoseCommandsTimedOut() {
        CompletableFuture<ProposeResult> attempt = new CompletableFuture<>();
        batcher.close();
        batcher = new Batcher(
                COMMAND_BYTES_MAX, Duration.ofMillis(500), SuspendAwareInstant::now, Optional::empty, new StubSender() {
                    @Override
                    public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                        return attempt;
                    }

                    @Override
                    public void cancelAttempt(CompletableFuture<ProposeResult> late) {
                        late.cancel(false);
                    }
                });

        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        await().until(attempt::isCancelled);
        assertThat(outcome).isCompletedExceptionally();
    }

    @Test
    void rejectsCommandsAfterClose() throws Exception {
        CompletableFuture<Outcome> inFlight = batcher.append(delete("a"));
        awaitNextBatch();

        batcher.close();

        assertThatThrownBy(inFlight::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> batcher.append(delete("b")).join()).hasCauseInstanceOf(NotAppendedException.class);
    }

    /** Asserts that a new command is sent and accepted, with no earlier command in its batch. */
    private void assertNextCommandSentAlone() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("next"));
        SentBatch next = awaitNextBatch();
        assertThat(decodeCommands(next)).containsExactly(delete("next"));
        next.accept();
        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    /**
     * Appends commands until the in-flight limit is reached, and returns the in-flight batches. The last command stays
     * queued, and starts the next batch.
     */
    private List<SentBatch> fillPipeline() throws InterruptedException {
        List<SentBatch> inFlight = new ArrayList<>();
        while (true) {
            batcher.append(delete("pipe")).exceptionally(failure -> Outcome.ACCEPTED);
            SentBatch next = sent.poll(inFlight.size() < 2 ? 60_000 : 200, TimeUnit.MILLISECONDS);
            if (next == null) {
                return inFlight;
            }
            inFlight.add(next);
        }
    }

    private SentBatch awaitNextBatch() throws InterruptedException {
        SentBatch next = sent.poll(60, TimeUnit.SECONDS);
        assertThat(next).as("a batch that is sent").isNotNull();
        return next;
    }

    /** A stub sender whose attempts complete only when the test completes them. */
    private abstract static class StubSender implements Batcher.Sender {
        @Override
        public void cancelAttempt(CompletableFuture<ProposeResult> attempt) {}

        @Override
        public void timeOutAttempt(CompletableFuture<ProposeResult> attempt) {}

        @Override
        public void abortStaleAttempts() {}

        @Override
        public Duration timeWithoutLeader() {
            return Duration.ZERO;
        }

        @Override
        public long appliedIndex() {
            return 0;
        }
    }

    private static Batcher.Sender senderOf(BiFunction<Proposal, Duration, CompletableFuture<ProposeResult>> send) {
        return new StubSender() {
            @Override
            public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                return send.apply(proposal, timeout);
            }
        };
    }

    private Batcher newBatcher(Duration timeout) {
        return new Batcher(COMMAND_BYTES_MAX, timeout, SuspendAwareInstant::now, Optional::empty, senderOf(this::send));
    }

    private CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
        CompletableFuture<ProposeResult> result = new CompletableFuture<>();
        sent.add(new SentBatch(proposal, result));
        return result;
    }

    private static List<Command> decodeCommands(SentBatch batch) throws IOException {
        return CommandCodec.decode(0, ByteBuffer.wrap(batch.proposal.entry())).commands();
    }

    private static Command delete(String job) {
        return new Command.Delete(TestPushes.key(job));
    }
}

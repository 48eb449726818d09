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
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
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
    private record Sent(Proposal proposal, CompletableFuture<ProposeResult> result) {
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

    private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();
    private Batcher batcher = batcher(Duration.ofSeconds(30));

    @AfterEach
    void close() {
        batcher.close();
    }

    @Test
    void sendsASingleCommandAtOnce() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        next().accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void refusesCommandsWhileAnotherClusterClaimsTheNode() {
        batcher.close();
        batcher = new Batcher(
                COMMAND_BYTES_MAX,
                Duration.ofSeconds(30),
                SuspendAwareInstant::now,
                () -> Optional.of("claimed"),
                sending(this::send));

        assertThat(batcher.append(delete("a")))
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableThat()
                .havingCause()
                .isExactlyInstanceOf(NotAppendedException.class)
                .withMessage("claimed");
        assertThat(sent).isEmpty();
    }

    @Test
    void sendsABatchAgainWhenItsAttemptIsOverdue() throws Exception {
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        AtomicInteger sweeps = new AtomicInteger();
        batcher.close();
        batcher = new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(30), now::get, Optional::empty, new OnlySending() {
            @Override
            public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                Sent attempt = new Sent(proposal, new CompletableFuture<>());
                sent.add(attempt);
                return attempt.result();
            }

            @Override
            public void endOverdue(CompletableFuture<ProposeResult> attempt) {
                attempt.complete(new ProposeResult.Unknown("overdue"));
            }

            @Override
            public void check() {
                sweeps.incrementAndGet();
            }
        });
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));
        Sent first = next();
        await().until(() -> sweeps.get() >= 2);
        assertThat(first.result()).isNotDone();

        now.set(new SuspendAwareInstant(0, RaftSettings.TRY_TIMEOUT.toMillis()));

        Sent second = next();
        second.accept();
        assertThat(second.proposal().id()).isEqualTo(first.proposal().id());
        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void sendsADeferredCommandAgainInANewBatch() throws Exception {
        List<Sent> underWay = fillThePipe();
        CompletableFuture<Outcome> light = batcher.append(delete("light"));
        CompletableFuture<Outcome> heavy = batcher.append(delete("heavy"));
        underWay.get(0).accept();
        Sent first = next();

        first.accept(List.of(Outcome.ACCEPTED, Outcome.ACCEPTED, new Outcome.Deferred()));
        Sent second = next();
        second.accept(List.of(new Outcome.Deferred()));
        Sent third = next();

        assertThat(light.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThat(heavy).isNotDone();
        assertThat(List.of(first, second, third))
                .extracting(each -> each.proposal().id())
                .doesNotHaveDuplicates();
        third.accept();
        assertThat(heavy.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void batchesCommandsThatArriveMeanwhile() throws Exception {
        List<Sent> underWay = fillThePipe();
        List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            waiting.add(batcher.append(delete("waiting" + i)));
        }
        assertThat(sent).isEmpty();

        underWay.get(0).accept();
        Sent together = next();

        assertThat(together.size()).isEqualTo(1 + 50);
        together.accept();
        for (CompletableFuture<Outcome> each : waiting) {
            assertThat(each.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        }
    }

    @Test
    void givesEachCommandItsOwnResult() throws Exception {
        List<Sent> underWay = fillThePipe();
        CompletableFuture<Outcome> first = batcher.append(delete("a"));
        CompletableFuture<Outcome> second = batcher.append(delete("b"));

        underWay.get(0).accept();
        next().accept(List.of(Outcome.ACCEPTED, Outcome.ACCEPTED, new Outcome.Rejected(Outcome.Cause.LIMIT, "no", 0)));

        assertThat(first.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThat(second.get(60, TimeUnit.SECONDS)).isEqualTo(new Outcome.Rejected(Outcome.Cause.LIMIT, "no", 0));
    }

    @Test
    void sendsAgainWithTheSameIdsWhenTheOutcomeIsUnknown() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        Sent first = next();
        first.result.complete(new ProposeResult.Unknown("the leader went away"));
        Sent second = next();
        second.result.completeExceptionally(new IllegalStateException("broken"));
        Sent third = next();
        third.accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        for (Sent again : List.of(second, third)) {
            assertThat(again.proposal.id().callId())
                    .isEqualTo(first.proposal.id().callId());
            assertThat(again.proposal.id().clientId())
                    .isEqualTo(first.proposal.id().clientId());
            assertThat(again.proposal.entry()).isEqualTo(first.proposal.entry());
        }
    }

    @Test
    void nothingIsStoredWhenEveryAttemptWasRefused() {
        batcher.close();
        batcher = new Batcher(
                COMMAND_BYTES_MAX,
                Duration.ofMillis(100),
                SuspendAwareInstant::now,
                Optional::empty,
                sending((proposal, timeout) ->
                        CompletableFuture.completedFuture(new ProposeResult.NotAppended("no leader"))));

        // A command that times out while it is being sent gets an unknown outcome.
        await().untilAsserted(() -> assertThatThrownBy(
                        () -> batcher.append(delete("a")).join())
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("no leader"));
    }

    @Test
    void failsFastWhenThereHasBeenNoLeaderForLong() {
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        AtomicInteger tries = new AtomicInteger();
        batcher.close();
        batcher = new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(6), now::get, Optional::empty, new OnlySending() {
            @Override
            public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                tries.incrementAndGet();
                return CompletableFuture.completedFuture(new ProposeResult.NotAppended("no leader"));
            }

            @Override
            public Duration leaderless() {
                return Duration.ofMinutes(1);
            }
        });

        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));
        now.set(new SuspendAwareInstant(0, 999));
        int before = tries.get();
        await().until(() -> tries.get() > before + 1);
        assertThat(outcome).isNotDone();
        now.set(new SuspendAwareInstant(0, 1000));

        assertThatThrownBy(() -> outcome.get(60, TimeUnit.SECONDS))
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("it waited 1 s: no leader");
    }

    @Test
    void theOutcomeIsUnknownWhenOneAttemptMayHaveBeenStored() {
        batcher.close();
        batcher = batcher(Duration.ofMillis(300));
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        await().until(() -> {
            Sent each = sent.poll();
            if (each != null) {
                each.result.complete(
                        sent.isEmpty() ? new ProposeResult.Unknown("lost") : new ProposeResult.NotAppended("no"));
            }
            return outcome.isDone();
        });

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void theOutcomeIsUnknownWhileTheFirstAttemptRuns() {
        batcher.close();
        batcher = batcher(Duration.ofMillis(100));

        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void timesOutCommandsThatWereNeverSent() throws Exception {
        batcher.close();
        batcher = batcher(Duration.ofMillis(100));
        fillThePipe();

        CompletableFuture<Outcome> outcome = batcher.append(delete("late"));

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(NotAppendedException.class);
    }

    @Test
    void continuesAfterABatchTimedOut() throws Exception {
        batcher.close();
        batcher = batcher(Duration.ofSeconds(3));
        List<Sent> underWay = fillThePipe();
        CompletableFuture<Outcome> late = batcher.append(delete("late"));
        assertThatThrownBy(late::join).hasCauseInstanceOf(NotAppendedException.class);

        underWay.forEach(each -> each.result.complete(new ProposeResult.Unknown("too late")));
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));
        next().accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    /**
     * A client retries a failed command, possibly through another node, so the original must not be stored afterward.
     */
    @Test
    void neverRetriesACommandReportedAsNotStored() throws Exception {
        batcher.close();
        batcher = batcher(Duration.ofSeconds(6));
        List<Sent> underWay = fillThePipe();
        CompletableFuture<Outcome> early = batcher.append(delete("early"));
        await().pollDelay(Duration.ofSeconds(4)).until(() -> true);
        CompletableFuture<Outcome> late = batcher.append(delete("late"));
        underWay.forEach(each -> each.result.complete(new ProposeResult.NotAppended("no leader")));

        while (!early.isDone()) {
            Sent next = sent.poll(10, TimeUnit.MILLISECONDS);
            if (next != null) {
                next.result.complete(new ProposeResult.NotAppended("no leader"));
            }
        }
        Sent next = next();
        List<Command> commands =
                CommandCodec.decode(0, ByteBuffer.wrap(next.proposal.entry())).commands();
        while (commands.contains(delete("early"))) {
            // The command was in flight when it timed out, so its outcome is unknown.
            assertThatThrownBy(early::join).hasCauseInstanceOf(OutcomeUnknownException.class);
            next.result.complete(new ProposeResult.NotAppended("no leader"));
            next = next();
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
        List<Sent> underWay = fillThePipe();
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        CompletableFuture<Outcome> other = batcher.append(delete("other"));
        isWanted.set(false);

        underWay.get(0).accept();
        Sent next = next();
        next.accept();

        assertThatThrownBy(abandoned::join).hasCauseInstanceOf(CommandAbandonedException.class);
        assertThat(other.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThat(commands(next)).containsExactly(delete("pipe"), delete("other"));
    }

    @Test
    void dropsACancelledCommandAfterALeaderRefusedIt() throws Exception {
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        Sent first = next();
        isWanted.set(false);
        first.result.complete(new ProposeResult.NotAppended("no leader"));

        assertThatThrownBy(abandoned::join).hasCauseInstanceOf(CommandAbandonedException.class);
        assertGoesOnWithTheNext();
    }

    /**
     * The cancelled batch may already be in the log, so its outcome is unknown, but a retry could only store it late.
     */
    @Test
    void doesNotRetryACancelledBatch() throws Exception {
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        Sent first = next();
        isWanted.set(false);
        first.result.complete(new ProposeResult.Unknown("the leader went away"));

        assertThatThrownBy(abandoned::join)
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("the leader went away");
        assertGoesOnWithTheNext();
    }

    /** A retry for the batch's remaining clients must not store a cancelled push after newer pushes. */
    @Test
    void retriesABatchWithoutItsCancelledCommands() throws Exception {
        List<Sent> underWay = fillThePipe();
        AtomicBoolean isWanted = new AtomicBoolean(true);
        CompletableFuture<Outcome> abandoned = batcher.append(delete("abandoned"), isWanted::get);
        CompletableFuture<Outcome> other = batcher.append(delete("other"));
        underWay.get(0).accept();

        Sent first = next();
        isWanted.set(false);
        first.result.complete(new ProposeResult.Unknown("the leader went away"));
        Sent second = next();
        second.accept();

        assertThat(second.proposal.id().callId()).isEqualTo(first.proposal.id().callId());
        assertThat(commands(first)).containsExactly(delete("pipe"), delete("abandoned"), delete("other"));
        assertThat(commands(second))
                .hasSize(3)
                .contains(delete("pipe"), delete("other"))
                .doesNotContain(delete("abandoned"));
        assertThat(other.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        assertThatThrownBy(abandoned::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void dropsCommandsThatExpiredDuringAPause() throws Exception {
        batcher.close();
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        batcher =
                new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(30), now::get, Optional::empty, sending(this::send));
        CompletableFuture<Outcome> refused = batcher.append(delete("refused"));
        Sent first = next();
        CompletableFuture<Outcome> unknown = batcher.append(delete("unknown"));
        Sent second = next();

        // The monotonic clock stops while the machine is suspended.
        now.set(new SuspendAwareInstant(0, 60_000));
        first.result.complete(new ProposeResult.NotAppended("no leader"));
        second.result.complete(new ProposeResult.Unknown("the leader went away"));

        assertThatThrownBy(refused::join).isInstanceOf(CompletionException.class);
        assertThatThrownBy(unknown::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertGoesOnWithTheNext();
    }

    @Test
    void theOutcomeIsUnknownWhenTheReplyIsDamaged() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        next().accept(List.of());

        assertThatThrownBy(outcome::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        CompletableFuture<Outcome> another = batcher.append(delete("b"));
        next().accept();
        assertThat(another.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void continuesAfterSendingThrows() {
        batcher.close();
        AtomicInteger tries = new AtomicInteger();
        batcher = new Batcher(
                COMMAND_BYTES_MAX,
                Duration.ofSeconds(30),
                SuspendAwareInstant::now,
                Optional::empty,
                sending((proposal, timeout) -> {
                    if (tries.incrementAndGet() <= 3) {
                        throw new IllegalStateException("broken");
                    }
                    return CompletableFuture.completedFuture(
                            new ProposeResult.Applied(OutcomeCodec.encode(List.of(Outcome.ACCEPTED))));
                }));

        assertThat(batcher.append(delete("a")).join()).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void refusesCommandsWhenTheQueueIsFull() {
        batcher.close();
        batcher = new Batcher(
                1 << 20,
                Duration.ofSeconds(30),
                SuspendAwareInstant::now,
                Optional::empty,
                sending((proposal, timeout) -> new CompletableFuture<>()));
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
    void refusesACommandThatExceedsTheLogsLimit() {
        Command large = TestPushes.failure(TestPushes.key("a"), "x".repeat(COMMAND_BYTES_MAX));

        assertThatThrownBy(() -> batcher.append(large).join()).hasCauseInstanceOf(CommandTooLargeException.class);
        assertThat(sent).isEmpty();
    }

    /**
     * Alternating commands of different log formats, such as pushes with limits and deletions, must still share a
     * batch.
     */
    @Test
    void acceptsEntriesOfMixedFormats() throws Exception {
        List<Sent> underWay = fillThePipe();
        List<Command> commands = List.of(delete("a"), new Command.Wipe(), delete("b"));
        List<CompletableFuture<Outcome>> outcomes =
                commands.stream().map(batcher::append).toList();

        underWay.get(0).accept();
        Sent next = next();
        next.accept();

        assertThat(CommandCodec.decode(0, ByteBuffer.wrap(next.proposal.entry()))
                        .commands())
                .containsSubsequence(commands);
        for (CompletableFuture<Outcome> each : outcomes) {
            assertThat(each.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        }
    }

    /** The other commands in the batch must not wait for the unreadable command to time out. */
    @Test
    void isolatesTheCommandThatTheLeaderCannotRead() throws Exception {
        List<Sent> underWay = fillThePipe();
        List<CompletableFuture<Outcome>> readable = List.of(batcher.append(delete("a")), batcher.append(delete("b")));
        CompletableFuture<Outcome> unreadable = batcher.append(delete("unreadable"));
        CompletableFuture<Outcome> last = batcher.append(delete("c"));
        underWay.forEach(each ->
                each.result.complete(new ProposeResult.Applied(OutcomeCodec.encode(List.of(Outcome.ACCEPTED)))));

        await().until(() -> {
            Sent next = sent.poll();
            if (next != null) {
                boolean holdsIt = CommandCodec.decode(0, ByteBuffer.wrap(next.proposal.entry()))
                        .commands()
                        .contains(delete("unreadable"));
                if (holdsIt) {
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
        for (CompletableFuture<Outcome> each : readable) {
            assertThat(each.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        }
        assertThat(last.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    /** A previous leader may have stored the batch that the current leader cannot read. */
    @Test
    void reportsAnUnknownOutcomeRatherThanAnUnreadableCommand() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        next().result.complete(new ProposeResult.Unknown("the leader went away"));
        next().result.complete(new ProposeResult.Unreadable("the next one cannot read it"));
        next().accept();

        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void aCommandWaitsBeyondItsTimeoutWhileOthersAreStored() throws Exception {
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        batcher.close();
        batcher = new Batcher(COMMAND_BYTES_MAX, Duration.ofSeconds(6), now::get, Optional::empty, sending(this::send));
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 1200; i++) {
            outcomes.add(batcher.append(delete("a")));
        }

        int batches = 0;
        for (int accepted = 0; accepted < outcomes.size(); batches++) {
            Sent next = next();
            now.set(now.get().minus(Duration.ofSeconds(-2)));
            next.accept();
            accepted += next.size();
            outcomes.get(accepted - 1).join();
        }

        assertThat(2 * batches).as("seconds").isGreaterThan(12);
        assertThat(outcomes).allMatch(outcome -> outcome.join().equals(Outcome.ACCEPTED));
    }

    @Test
    void withdrawsAnAttemptWhoseCommandsHaveTimedOut() {
        CompletableFuture<ProposeResult> attempt = new CompletableFuture<>();
        batcher.close();
        batcher = new Batcher(
                COMMAND_BYTES_MAX,
                Duration.ofMillis(500),
                SuspendAwareInstant::now,
                Optional::empty,
                new OnlySending() {
                    @Override
                    public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                        return attempt;
                    }

                    @Override
                    public void withdraw(CompletableFuture<ProposeResult> late) {
                        late.cancel(false);
                    }
                });

        CompletableFuture<Outcome> outcome = batcher.append(delete("a"));

        await().until(attempt::isCancelled);
        assertThat(outcome).isCompletedExceptionally();
    }

    @Test
    void refusesCommandsAfterClose() throws Exception {
        CompletableFuture<Outcome> underWay = batcher.append(delete("a"));
        next();

        batcher.close();

        assertThatThrownBy(underWay::join).hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> batcher.append(delete("b")).join()).hasCauseInstanceOf(NotAppendedException.class);
    }

    /** Asserts that a new command is sent and accepted, with no earlier command in its batch. */
    private void assertGoesOnWithTheNext() throws Exception {
        CompletableFuture<Outcome> outcome = batcher.append(delete("next"));
        Sent next = next();
        assertThat(commands(next)).containsExactly(delete("next"));
        next.accept();
        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    /**
     * Appends commands until the in-flight limit is reached, and returns the in-flight batches. The last command stays
     * queued, and starts the next batch.
     */
    private List<Sent> fillThePipe() throws InterruptedException {
        List<Sent> underWay = new ArrayList<>();
        while (true) {
            batcher.append(delete("pipe")).exceptionally(failure -> Outcome.ACCEPTED);
            Sent next = sent.poll(underWay.size() < 2 ? 60_000 : 200, TimeUnit.MILLISECONDS);
            if (next == null) {
                return underWay;
            }
            underWay.add(next);
        }
    }

    private Sent next() throws InterruptedException {
        Sent next = sent.poll(60, TimeUnit.SECONDS);
        assertThat(next).as("a batch that is sent").isNotNull();
        return next;
    }

    /** A stub sender whose attempts complete only when the test completes them. */
    private abstract static class OnlySending implements Batcher.Sender {
        @Override
        public void withdraw(CompletableFuture<ProposeResult> attempt) {}

        @Override
        public void endOverdue(CompletableFuture<ProposeResult> attempt) {}

        @Override
        public void check() {}

        @Override
        public Duration leaderless() {
            return Duration.ZERO;
        }

        @Override
        public long appliedIndex() {
            return 0;
        }

        @Override
        public int logFormat() {
            return LogFormat.READ_BY_ALL;
        }
    }

    private static Batcher.Sender sending(BiFunction<Proposal, Duration, CompletableFuture<ProposeResult>> send) {
        return new OnlySending() {
            @Override
            public CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
                return send.apply(proposal, timeout);
            }
        };
    }

    private Batcher batcher(Duration timeout) {
        return new Batcher(COMMAND_BYTES_MAX, timeout, SuspendAwareInstant::now, Optional::empty, sending(this::send));
    }

    private CompletableFuture<ProposeResult> send(Proposal proposal, Duration timeout) {
        CompletableFuture<ProposeResult> result = new CompletableFuture<>();
        sent.add(new Sent(proposal, result));
        return result;
    }

    private static List<Command> commands(Sent batch) throws IOException {
        return CommandCodec.decode(0, ByteBuffer.wrap(batch.proposal.entry())).commands();
    }

    private static Command delete(String job) {
        return new Command.Delete(TestPushes.key(job));
    }
}

package dev.quorumgate.cluster.raft.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.raft.apply.BatchResultCache;
import dev.quorumgate.cluster.raft.base.LeaderLog;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.codec.Proposal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EntryAppenderTest {
    private static final Outcome ONE = new Outcome.Accepted(1, Optional.empty());
    private static final Outcome TWO = new Outcome.Accepted(2, Optional.empty());
    private final BatchResultCache results = new BatchResultCache(Duration.ofMinutes(1));
    private final List<Entry> log = new CopyOnWriteArrayList<>();
    private volatile long term = 1;
    private final EntryAppender appender = new EntryAppender(new FakeLog(), batch -> Optional.empty(), results);

    private record Entry(Proposal proposal, CompletableFuture<Long> applied) {}

    private final class FakeLog implements LeaderLog {
        @Override
        public long term() {
            return term;
        }

        @Override
        public boolean isReadyLeader() {
            return true;
        }

        @Override
        public CompletableFuture<Long> append(Proposal proposal) {
            Entry entry = new Entry(proposal, new CompletableFuture<>());
            log.add(entry);
            return entry.applied;
        }
    }

    @AfterEach
    void close() {
        appender.close();
    }

    @Test
    void queuedBatchesShareEntryButGetSeparateOutcomes() throws Exception {
        fillInFlightSlots();
        Proposal second = batch(2);
        var firstResult = appender.append(batch(1));
        var secondResult = appender.append(second);
        completeEntry(awaitEntry(0), ONE);
        completeEntry(awaitEntry(EntryAppender.IN_FLIGHT_MAX), ONE, TWO, ONE);

        assertThat(awaitOutcomes(firstResult, 1)).containsExactly(ONE);
        assertThat(awaitOutcomes(secondResult, 2)).containsExactly(TWO, ONE);
        term = 2;
        assertThat(awaitOutcomes(appender.append(second), 2)).containsExactly(TWO, ONE);
        assertThat(log).hasSize(EntryAppender.IN_FLIGHT_MAX + 1);
    }

    @Test
    void retryGetsResultOfInFlightAttempt() throws Exception {
        Proposal batch = batch(1);
        appender.append(batch).cancel(false);
        var retry = appender.append(batch);
        assertThat(appender.append(batch(1))).isNotDone();
        assertThat(CommandCodec.countCommands(awaitEntry(1).proposal.entry())).isEqualTo(1);
        assertThat(awaitEntry(1).proposal).isNotSameAs(batch);
        completeEntry(awaitEntry(0), TWO);
        assertThat(awaitOutcomes(retry, 1)).containsExactly(TWO);
    }

    @Test
    void batchWithUnknownResultIsReappendedOnlyInLaterTerm() throws Exception {
        Proposal batch = batch(1);
        var first = appender.append(batch);
        awaitEntry(0).applied.completeExceptionally(new IOException("lost"));
        assertThat(awaitResult(first)).isInstanceOf(ProposeResult.Unknown.class);
        assertThat(awaitResult(appender.append(batch))).isInstanceOf(ProposeResult.Unknown.class);
        assertThat(log).hasSize(1);

        term = 2;
        var later = appender.append(batch);
        completeEntry(awaitEntry(1), ONE);
        assertThat(awaitOutcomes(later, 1)).containsExactly(ONE);
    }

    @Test
    void rejectsBatchQueuedBeforeElection() throws Exception {
        fillInFlightSlots();
        var old = appender.append(batch(1));
        term = 3;
        completeEntry(awaitEntry(0), ONE);
        assertThat(awaitResult(old)).isInstanceOf(ProposeResult.NotAppended.class);
        assertThat(log).hasSize(EntryAppender.IN_FLIGHT_MAX);
    }

    @Test
    void queuedBatchesExpireWhileLogIsStalled() throws Exception {
        fillInFlightSlots();
        var old = appender.append(batch(1));
        await().until(() -> !appender.append(batch(1)).isDone() && old.isDone());
        assertThat(awaitResult(old)).isInstanceOf(ProposeResult.NotAppended.class);
    }

    @Test
    void inFlightEntriesOfEarlierTermDoNotBlockAppends() {
        fillInFlightSlots();
        term = 3;
        Proposal batch = batch(1);
        assertThat(appender.append(batch)).isNotDone();
        assertThat(awaitEntry(EntryAppender.IN_FLIGHT_MAX).proposal).isSameAs(batch);
    }

    @Test
    void rejectsProposalThatAlreadyContainsMergedBatches() {
        byte[] shared = CommandCodec.merge(List.of(batch(1), batch(1)));
        assertThatThrownBy(() -> CommandCodec.validateEntry(shared)).hasMessageContaining("only the leader");
    }

    private void fillInFlightSlots() {
        for (int i = 0; i < EntryAppender.IN_FLIGHT_MAX; i++) {
            Proposal batch = batch(1);
            assertThat(appender.append(batch)).isNotDone();
            assertThat(awaitEntry(i).proposal).isSameAs(batch);
        }
    }

    private Entry awaitEntry(int index) {
        await().pollInterval(Duration.ofMillis(5)).until(() -> log.size() > index);
        return log.get(index);
    }

    private void completeEntry(Entry entry, Outcome... outcomes) throws IOException {
        results.add(
                CommandCodec.decode(1, ByteBuffer.wrap(entry.proposal.entry()), Optional.of(entry.proposal.id()))
                        .origins(),
                List.of(outcomes));
        entry.applied.complete(1L);
    }

    private static Proposal batch(int commands) {
        return new Proposal(
                new Proposal.Id(Proposal.newClientId(), 1),
                CommandCodec.encode(Collections.nCopies(commands, CommandCodec.encode(new Command.Wipe()))));
    }

    private static ProposeResult awaitResult(CompletableFuture<ProposeResult> result) throws Exception {
        return result.get(30, TimeUnit.SECONDS);
    }

    private static List<Outcome> awaitOutcomes(CompletableFuture<ProposeResult> result, int count) throws Exception {
        return OutcomeCodec.decode(((ProposeResult.Applied) awaitResult(result)).outcomes(), count);
    }
}

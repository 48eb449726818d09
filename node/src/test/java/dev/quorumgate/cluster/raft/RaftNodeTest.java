package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.cluster.raft.snapshot.PinnedSnapshot;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.log.LogEntry;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.rocks.StoreLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a single node provides every guarantee except high availability. Runs real Ratis and RocksDB in this
 * process.
 */
@Tag("slow")
class RaftNodeTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final long TIMEOUT_SECONDS = 30;

    @TempDir
    Path storage;

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private volatile Optional<String> noSpace = Optional.empty();
    private volatile boolean hasMemberLimits = true;
    private volatile boolean isClockSettled = true;
    private RaftNode node;
    private Instant now = Instant.ofEpochSecond(1_000_000);

    @BeforeEach
    void start() throws Exception {
        node = startNode(20_000);
        read();
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void nextReadSeesAcceptedCommands() throws Exception {
        Outcome outcome = append(
                TestPushes.put(TestPushes.key("a"), TestPushes.family("m", MetricType.GAUGE, TestPushes.metric(1))));

        assertThat(outcome).isEqualTo(Outcome.ACCEPTED);
        assertThat(read().family(TestPushes.key("a"), "m")).isPresent();
        assertThat(status().role()).isEqualTo(RaftStatus.Role.LEADER);
        assertThat(node.confirmLeadership().get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .isTrue();
    }

    /** The first entry would stop a member that is too old for it. */
    @Test
    void appendsFirstEntryOnlyAfterMembersHaveReported() throws Exception {
        hasMemberLimits = false;
        CompletableFuture<Outcome> push = node.commandLog().append(TestPushes.put(TestPushes.key("a")));

        assertThat(node.appendBarrier()).isCompletedExceptionally();
        await().during(Duration.ofMillis(300)).until(() -> !push.isDone());

        hasMemberLimits = true;
        assertThat(push.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
        hasMemberLimits = false;
        assertThat(node.appendBarrier().get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isPositive();
    }

    @Test
    void holdsPushUntilClockIsSettled() throws Exception {
        isClockSettled = false;
        CompletableFuture<Outcome> push = node.commandLog().append(TestPushes.put(TestPushes.key("a")));
        await().during(Duration.ofMillis(500)).until(() -> !push.isDone());

        isClockSettled = true;
        assertThat(push.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void restartReadsMembershipFromLogInsteadOfFlags() throws Exception {
        ClusterConfiguration initial = status().members();

        restart(20_000); // on another port

        assertThat(initial.voters()).hasSize(1);
        assertThat(status().members().voters()).isEqualTo(initial.voters());
    }

    @Test
    void reportsReplicationProgress() throws Exception {
        restart(20);
        appendRandomCommands(4);
        await().until(() -> status().snapshotIndex() > 0);
        await().until(() -> node.statistics().orElseThrow().storeBytes() > 0);

        ReplicationStatistics statistics = node.statistics().orElseThrow();

        assertThat(statistics.elections()).isEqualTo(1);
        assertThat(statistics.followers()).isEmpty();
        assertThat(statistics.commits()).isPositive();
        assertThat(statistics.commitTime()).isPositive();
        assertThat(statistics.logSyncs()).isPositive();
        assertThat(statistics.logSyncMedian()).isPositive();
        assertThat(statistics.logSyncP99()).isGreaterThanOrEqualTo(statistics.logSyncMedian());
        assertThat(statistics.snapshotMillis()).isPresent();
    }

    @Test
    void entryTimestampsStayMonotonicIfClockJumpsBack() throws Exception {
        append(TestPushes.put(TestPushes.key("a")));
        now = now.minusSeconds(500);
        append(TestPushes.put(TestPushes.key("b")));

        assertThat(read().byKey().get(TestPushes.key("a")))
                .extracting(Group::pushTimeNanos)
                .isEqualTo(1_000_000_000_000_000L);
        assertThat(read().byKey().get(TestPushes.key("b")))
                .extracting(Group::pushTimeNanos)
                .isEqualTo(1_000_000_000_000_000L);
    }

    @Test
    void restoresStateFromLog() throws Exception {
        appendRandomCommands(1);
        List<String> before = TestStateViews.dump(read());

        node.close();
        deleteSnapshots();
        node = startNode(20_000);

        assertThat(TestStateViews.dump(read()).subList(1, before.size())).isEqualTo(before.subList(1, before.size()));
    }

    @Test
    void restoresStateFromSnapshotAndLog() throws Exception {
        restart(20);
        appendRandomCommands(2);
        await().until(() -> status().snapshotIndex() > 0);
        appendRandomCommands(3);
        List<String> before = TestStateViews.dump(read());

        restart(20);

        assertThat(TestStateViews.dump(read()).subList(1, before.size())).isEqualTo(before.subList(1, before.size()));
    }

    @Test
    void appliesRetriedBatchOnce() throws Exception {
        byte[] entry =
                CommandCodec.encode(List.of(CommandCodec.encode(TestPushes.failure(TestPushes.key("a"), "first"))));
        Proposal proposal = new Proposal(new Proposal.Id(Proposal.newClientId(), 1), entry);
        node.propose(proposal, Duration.ZERO).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        long sequence = read().position().sequence();

        ProposeResult retried = node.propose(proposal, Duration.ZERO).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);

        assertThat(retried).isInstanceOf(ProposeResult.Applied.class);
        assertThat(read().position().sequence()).isEqualTo(sequence);
    }

    @Test
    void stopsAndReportsFaultAtUnreadableEntry() throws Exception {
        append(TestPushes.put(TestPushes.key("a")));
        byte[] unsupportedEntry = LogEntry.newBuilder()
                .setFormatVersion(1)
                .addCommands(dev.quorumgate.proto.log.Command.getDefaultInstance())
                .build()
                .toByteArray();

        CompletableFuture<ProposeResult> proposed =
                node.proposeLocally(new Proposal(new Proposal.Id(Proposal.newClientId(), 1), unsupportedEntry));

        await().until(() -> !faults.isEmpty());
        assertThat(faults.get(0))
                .startsWith("CANNOT_APPLY cannot apply log entry ")
                .contains("holds a command that this node does not know; upgrade it, its data is intact");
        await().until(() -> status().role() == RaftStatus.Role.NONE);
        assertThat(proposed)
                .satisfies(result -> assertThat(result.isDone() && result.join() instanceof ProposeResult.Applied)
                        .isFalse());
    }

    @Test
    void rejectsPushesButAcceptsDeletesOnFullDisk() throws Exception {
        append(TestPushes.put(TestPushes.key("a")));
        noSpace = Optional.of("the disk of n1 is nearly full");

        CompletableFuture<Outcome> push = node.commandLog().append(TestPushes.put(TestPushes.key("b")));
        CompletableFuture<Outcome> failure =
                node.commandLog().append(TestPushes.failure(TestPushes.key("a"), "malformed"));
        CompletableFuture<Outcome> delete = node.commandLog().append(new Command.Delete(TestPushes.key("a")));

        assertThat(push)
                .failsWithin(Duration.ofSeconds(TIMEOUT_SECONDS))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(StoreFullException.class)
                .withMessage("the disk of n1 is nearly full");
        assertThat(failure).failsWithin(Duration.ofSeconds(TIMEOUT_SECONDS));
        assertThat(delete).succeedsWithin(Duration.ofSeconds(TIMEOUT_SECONDS)).isInstanceOf(Outcome.Accepted.class);
        assertThat(read().byKey()).isEmpty();

        noSpace = Optional.empty();

        assertThat(append(TestPushes.put(TestPushes.key("b")))).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void rejectsUnreadableEntriesFromOtherNodes() throws Exception {
        byte[] unsupportedEntry =
                LogEntry.newBuilder().setFormatVersion(99).build().toByteArray();

        ProposeResult result = node.propose(
                        new Proposal(new Proposal.Id(Proposal.newClientId(), 1), unsupportedEntry), Duration.ZERO)
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);

        assertThat(result)
                .isInstanceOfSatisfying(
                        ProposeResult.Unreadable.class,
                        unreadable -> assertThat(unreadable.reason())
                                .startsWith("the leader, n1, cannot read it: it has format 99, this node reads up to")
                                .endsWith("; upgrade it, its data is intact"));
        assertThat(append(TestPushes.put(TestPushes.key("a")))).isEqualTo(Outcome.ACCEPTED);
    }

    @Test
    void storesEntryAboveDefaultQueueLimitOfRatis() throws Exception {
        node.close();
        node = startNode(new TestSettings(TestSettings.member("n1"), storage)
                .commandBytesMax(70 << 20)
                .build());
        read();
        byte[] large = CommandCodec.encode(
                List.of(CommandCodec.encode(TestPushes.failure(TestPushes.key("a"), "x".repeat(65 << 20)))));

        ProposeResult result = node.propose(
                        new Proposal(new Proposal.Id(Proposal.newClientId(), 1), large), Duration.ZERO)
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);

        assertThat(large.length).isGreaterThan(64 << 20);
        assertThat(result).isInstanceOf(ProposeResult.Applied.class);
        assertThat(faults).isEmpty();
    }

    @Test
    void rejectsOversizedEntryAndKeepsLeadership() throws Exception {
        byte[] large = CommandCodec.encode(
                List.of(CommandCodec.encode(TestPushes.failure(TestPushes.key("a"), "x".repeat(20 << 20)))));

        ProposeResult result = node.propose(
                        new Proposal(new Proposal.Id(Proposal.newClientId(), 1), large), Duration.ZERO)
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);

        assertThat(result)
                .isInstanceOfSatisfying(
                        ProposeResult.Unreadable.class,
                        rejected -> assertThat(rejected.reason()).contains("the leader can store 16842752"));
        assertThat(append(TestPushes.put(TestPushes.key("a")))).isEqualTo(Outcome.ACCEPTED);
        assertThat(status().term()).isEqualTo(1);
    }

    @Test
    void pinnedSnapshotSurvivesNewerSnapshots() throws Exception {
        restart(20);
        appendRandomCommands(2);
        StateView pinnedView = read();
        try (PinnedSnapshot pinned = node.pinSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS), false)) {
            appendRandomCommands(3);
            appendRandomCommands(4);
            await().until(() ->
                    status().snapshotIndex() > pinned.metadata().position().appliedIndex());

            assertThat(pinned.metadata().position()).isEqualTo(pinnedView.position());
            assertThat(pinned.groupCount()).isEqualTo(pinnedView.byKey().size());
            assertThat(pinned.seriesCount()).isEqualTo(pinnedView.seriesCount());
            StateView read =
                    StoreLoader.load("it", CLUSTER.toString(), pinned.records()).view();
            assertThat(TestStateViews.dump(read)).isEqualTo(TestStateViews.dump(pinnedView));
        }
        assertThat(storage.resolve("raft/pins")).isEmptyDirectory();
    }

    @Test
    void pinningSnapshotFailsInEmptyCluster() {
        assertThatThrownBy(() -> node.pinSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS), false))
                .hasMessageContaining("nothing has been stored in this cluster yet");
    }

    @Test
    void pinningRepairsCorruptSnapshotAndLogsItsPath() throws Exception {
        appendRandomCommands(2);
        node.takeSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS)).get();
        Path table = LiveFiles.list(storage.resolve("raft")).keySet().stream()
                .filter(each -> each.toString().matches(".*/snapshot\\.[^/]*/[^/]*\\.sst"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 2] ^= 1;
        Files.delete(table); // the open store shares this file
        Files.write(table, bytes);

        try (LogCapture logs = LogCapture.open();
                PinnedSnapshot pinned = node.pinSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS), false)) {
            assertThat(StoreLoader.load("it", CLUSTER.toString(), pinned.records())
                            .view()
                            .position()
                            .stateHash())
                    .isEqualTo(read().position().stateHash());
            assertThat(logs.events().toString()).contains("the store in '" + table.getParent() + "'");
        }
    }

    @Test
    void restartDeletesLeftoverPinnedSnapshot() throws Exception {
        append(TestPushes.put(TestPushes.key("a")));
        try (PinnedSnapshot leftover = node.pinSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS), false)) {
            assertThat(storage.resolve("raft/pins")).isNotEmptyDirectory();

            restart(20_000);

            assertThat(storage.resolve("raft/pins")).doesNotExist();
            assertThat(leftover.groupCount()).isEqualTo(1);
        }
    }

    @Test
    void deletesOldSegmentsBySize() throws Exception {
        node.close();
        node = startNode(20_000, 1 << 20);
        for (int i = 0; i < 40; i++) {
            append(TestPushes.put(
                    TestPushes.key("a"), TestPushes.gaugeWithHelp("m", "x".repeat(200_000) + i, TestPushes.metric(i))));
        }

        await().untilAsserted(() -> assertThat(logBytes()).isLessThan(3 << 20));
    }

    @Test
    void failedSnapshotDoesNotBlockNextSnapshot() throws Exception {
        append(TestPushes.put(TestPushes.key("a")));
        Path snapshots = storage.resolve("raft").resolve(CLUSTER.toString()).resolve("sm");
        Path elsewhere = storage.resolve("elsewhere");
        Files.move(snapshots, elsewhere);

        assertThat(node.takeSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS)))
                .failsWithin(Duration.ofSeconds(TIMEOUT_SECONDS))
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(IOException.class)
                .withMessageContaining(snapshots.toString());

        Files.move(elsewhere, snapshots);
        assertThat(node.takeSnapshot(Duration.ofSeconds(TIMEOUT_SECONDS)))
                .succeedsWithin(Duration.ofSeconds(TIMEOUT_SECONDS))
                .isEqualTo(status().appliedIndex());
    }

    private long logBytes() throws IOException {
        return LiveFiles.list(storage.resolve("raft")).entrySet().stream()
                .filter(file -> file.getKey().getFileName().toString().startsWith("log_"))
                .mapToLong(file -> file.getValue().size())
                .sum();
    }

    private void restart(long snapshotEntries) throws IOException {
        node.close();
        node = startNode(snapshotEntries);
    }

    private RaftNode startNode(long snapshotEntries) throws IOException {
        return startNode(snapshotEntries, 64 << 20);
    }

    private RaftNode startNode(long snapshotEntries, long snapshotLogBytes) throws IOException {
        return startNode(new TestSettings(TestSettings.member("n1"), storage)
                .snapshotEntries(snapshotEntries)
                .snapshotLogBytes(snapshotLogBytes)
                .build());
    }

    private RaftNode startNode(RaftSettings settings) throws IOException {
        Clock clock = new Clock() {
            @Override
            public Instant instant() {
                return now;
            }

            @Override
            public ZoneOffset getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }
        };
        RaftNode newNode = new RaftNode(
                settings,
                new NoPeers(),
                clock,
                (fault, detail) -> faults.add(fault + " " + detail),
                new AllowAllAdmission() {
                    @Override
                    public Optional<String> pushRejectionReason() {
                        return noSpace;
                    }

                    @Override
                    public boolean hasEntryLimits() {
                        return hasMemberLimits;
                    }

                    @Override
                    public boolean isClockSettled() {
                        return isClockSettled;
                    }
                },
                unloaded -> {},
                () -> "starting");
        newNode.start(CLUSTER);
        return newNode;
    }

    private void appendRandomCommands(int seed) throws Exception {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (Batch batch : new RandomLog(seed, 20).generateBatches(60)) {
            for (Command command : batch.commands()) {
                // Wait for each command, so that it gets its own entry.
                outcomes.add(node.commandLog().append(command));
                outcomes.get(outcomes.size() - 1).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    private Outcome append(Command command) throws Exception {
        return node.commandLog().append(command).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private RaftStatus status() {
        return node.status().orElseThrow();
    }

    private StateView read() throws Exception {
        return node.readLinearizable().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Deletes the snapshots, including the one taken at shutdown, so that the node must replay the whole log as after a
     * crash.
     */
    private void deleteSnapshots() throws IOException {
        try (Stream<Path> files = Files.walk(storage.resolve("raft"))) {
            for (Path file : files.filter(path -> path.toString().contains("/snapshot."))
                    .sorted((a, b) -> b.compareTo(a))
                    .toList()) {
                Files.delete(file);
            }
        }
    }
}

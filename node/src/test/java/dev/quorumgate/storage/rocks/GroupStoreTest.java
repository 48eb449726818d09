package dev.quorumgate.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.gateway.rules.InvalidRulesException;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.GroupRecord;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomExports;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.RandomRuleLog;
import dev.quorumgate.state.apply.RandomRunLog;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Tests that loading the store returns either the state that was written or an error. Uses seeded random logs and a
 * real RocksDB.
 */
@Tag("slow")
class GroupStoreTest {
    private static final String CLUSTER = "c1";

    @TempDir
    Path directory;

    /** Distinguishes I/O errors from corruption, because a member with a corrupt store gets replaced. */
    @Test
    void ioErrorIsNotReportedAsCorruption() throws IOException {
        Path emptyDirectory = Files.createDirectories(directory.resolve("gone"));

        assertThatThrownBy(() -> ReadOnlyStore.open(emptyDirectory, directory.resolve("snapshot")))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(CorruptStoreException.class)
                .hasMessageStartingWith("the store in '" + directory.resolve("snapshot") + "' cannot be opened: ");
    }

    @Test
    void manifestStaysSmallAfterManyCheckpoints() throws IOException {
        Path snapshot = directory.resolve("snapshot");
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView view = store.load().view();
            for (int i = 0; i < 200; i++) {
                // The MANIFEST has the last key of each file.
                view = CommandExecutor.apply(
                                view, new Batch(i, i, List.of(TestPushes.put(TestPushes.key("x".repeat(900) + i)))))
                        .next();
                WorkingCopy.deleteRecursively(snapshot);
                store.checkpoint(view, 7, snapshot);
            }
        }

        assertThat(Files.size(snapshot.resolve(
                        Files.readString(snapshot.resolve("CURRENT")).strip())))
                .isLessThan(2 * RocksSettings.MANIFEST_BYTES);
    }

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void loadsStateAsOfCheckpoint(int seed) throws IOException {
        Random random = new Random(seed);
        List<Batch> log = switch (seed % 4) {
            case 0 -> new RandomLog(seed, 30).generateWithRestores(80);
            case 1 -> new RandomRuleLog(seed, StateView.EMPTY).generateBatches(200);
            case 2 -> new RandomExports(seed, true).generateBatches(150);
            default -> new RandomRunLog(seed).generateBatches(200);
        };
        StateView atCheckpoint = StateView.EMPTY;
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView view = store.load().view();
            for (int i = 0; i < log.size(); i++) {
                view = CommandExecutor.apply(view, log.get(i)).next();
                if (random.nextInt(5) == 0) {
                    store.write(view);
                }
                if (i == log.size() / 2) {
                    store.checkpoint(view, 7, directory.resolve("checkpoint"));
                    atCheckpoint = view;
                }
            }
        }

        WorkingCopy.create(Optional.of(directory.resolve("checkpoint")), directory.resolve("live"));
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            GroupStore.LoadedState content = store.load();

            assertThat(content.appliedTerm()).isEqualTo(7);
            assertThat(TestStateViews.dump(content.view())).isEqualTo(TestStateViews.dump(atCheckpoint));
        }
    }

    @Test
    void clockTickDoesNotRewriteRulesDocument() throws Exception {
        StateView before = viewWithLongRules(LogFormat.NEWEST);
        try (Options options = RocksSettings.createOptions();
                RocksDB database = RocksDB.open(options, directory.toString());
                WriteOptions writeOptions = new WriteOptions();
                WriteBatch batch = new WriteBatch()) {
            new StateViewWriter(database, writeOptions, batch).write(StateView.EMPTY, before);
            new StateViewWriter(database, writeOptions, batch).write(before, tick(before, LogFormat.NEWEST));

            assertThat(batch.count()).isOne();
            assertThat(batch.getDataSize()).isLessThan(100);
        }
    }

    @ParameterizedTest(name = "ticks in log format {0}")
    @ValueSource(ints = {LogFormat.LASTING_RUNS, LogFormat.NEWEST})
    void rulesOfPreviousLogFormatSurviveClockTicks(int format) throws Exception {
        StateView view = viewWithLongRules(LogFormat.LASTING_RUNS);
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            store.load();
            store.write(view);
            view = applyNext(view, format);
            store.write(view);
            view = tick(view, format);
            store.checkpoint(view, 1, directory.resolve("checkpoint"));
        }

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            assertThat(store.load().view().rules()).isEqualTo(view.rules());
        }
    }

    private static StateView viewWithLongRules(int format) throws InvalidRulesException {
        String text = "rules: [{match: '{}', expire_after: 1h}] #" + "-".repeat(10_000);
        return applyNext(StateView.EMPTY, format, new Command.SetRules(RulesParser.parse(text)));
    }

    private static StateView tick(StateView view, int format) {
        StateView next =
                applyNext(view, format, new Command.Expire(view.rules().clock().nowNanos(), 1000, List.of()));
        assertThat(next.rules().clock()).isNotEqualTo(view.rules().clock());
        return next;
    }

    private static StateView applyNext(StateView view, int format, Command... commands) {
        long index = view.position().appliedIndex() + 1;
        return CommandExecutor.apply(view, new Batch(index, 100, List.of(commands), format, OptionalLong.empty()))
                .next();
    }

    @Test
    void loadedGroupsShareTheirEmptyFailure() {
        Group group =
                StoreRecords.decodeGroup(TestPushes.key("a"), GroupRecord.getDefaultInstance(), GroupFamilies.empty());

        assertThat(group.failure()).isSameAs(Group.Failure.NEVER);
    }

    @Test
    void persistsDeletionTimeOfImportedGroup() throws IOException {
        GroupingKey key = TestPushes.key("a");
        Command.ImportMetadata times = new Command.ImportMetadata(5, 0);
        List<Command> commands = List.of(
                ((Command.Push) TestPushes.put(key)).asImport(times),
                ((Command.Push) TestPushes.put(TestPushes.key("b"))).asImport(times),
                new Command.Delete(key));
        applyAndCheckpoint(
                directory.resolve("live"), List.of(new Batch(0, 100, commands)), directory.resolve("checkpoint"));

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            ImportedKeys imports = store.load().view().history().imports();
            assertThat(imports.byKeyHash().size()).isEqualTo(2);
            assertThat(Objects.requireNonNull(imports.byKeyHash().get(key.hash64()))
                            .deletedAtNanos())
                    .isEqualTo(100);
        }
    }

    @Test
    void writesCurrentStoreFormatForStateOfOldLogFormat() throws Exception {
        applyAndCheckpoint(
                directory.resolve("live"), new RandomLog(1, 0).generateBatches(20), directory.resolve("checkpoint"));

        assertThat(MetaRecord.parseFrom(readOrReplaceMeta(Optional.empty())).getFormatVersion())
                .isEqualTo(6);
    }

    /** Does not wait for a flush, because RocksDB blocks writes while two memtables are full. */
    @Test
    void smallStoreBoundsUnflushedBytes() throws IOException {
        String help = "x".repeat(100_000);
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView view = store.load().view();
            for (int i = 0; i < 100; i++) {
                Command push = TestPushes.put(
                        TestPushes.key("a"), TestPushes.gaugeWithHelp("m", help + i, TestPushes.metric(i)));
                view = CommandExecutor.apply(view, new Batch(i, 0, List.of(push)))
                        .next();
                store.write(view);

                assertThat(store.unflushedBytes()).isLessThan(3 << 20);
            }
        }
    }

    @Test
    void newStoreLoadsEmptyState() throws IOException {
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            assertThat(store.load().view()).isSameAs(StateView.EMPTY);
        }
    }

    @Test
    void persistsOnlyGroupsPushedAfterWipe() throws IOException {
        List<Batch> log = new RandomLog(4, 0).generateBatches(60);
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView view = store.load().view();
            for (Batch batch : log) {
                view = CommandExecutor.apply(view, batch).next();
            }
            store.write(view);
            long index = view.position().appliedIndex();
            view = CommandExecutor.apply(
                            CommandExecutor.apply(view, new Batch(index + 1, 0, List.of(new Command.Wipe())))
                                    .next(),
                            new Batch(index + 2, 0, List.of(TestPushes.put(TestPushes.key("after")))))
                    .next();
            store.checkpoint(view, 1, directory.resolve("checkpoint"));

            assertThat(view.byKey().size()).isEqualTo(1);
            try (GroupStore copy = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
                assertThat(TestStateViews.dump(copy.load().view())).isEqualTo(TestStateViews.dump(view));
            }
        }
    }

    @Test
    void writesToWorkingCopyDoNotChangeCheckpoint() throws IOException {
        List<Batch> log = new RandomLog(3, 0).generateBatches(60);
        StateView atCheckpoint =
                applyAndCheckpoint(directory.resolve("live"), log.subList(0, 30), directory.resolve("checkpoint"));
        WorkingCopy.create(Optional.of(directory.resolve("checkpoint")), directory.resolve("live"));
        applyAndCheckpoint(directory.resolve("live"), log.subList(30, 60), directory.resolve("later"));

        WorkingCopy.create(Optional.of(directory.resolve("checkpoint")), directory.resolve("again"));
        try (GroupStore store = GroupStore.open(directory.resolve("again"), CLUSTER)) {
            assertThat(TestStateViews.dump(store.load().view())).isEqualTo(TestStateViews.dump(atCheckpoint));
        }
    }

    @Test
    void persistsAppliedIndexOfEntriesWithoutCommands() throws IOException {
        StateView view;
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            view = CommandExecutor.apply(
                            store.load().view(),
                            new RandomLog(1, 0).generateBatches(1).get(0))
                    .next()
                    .withAppliedIndex(1000);
            store.checkpoint(view, 2, directory.resolve("checkpoint"));
        }

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            assertThat(store.load().view().position()).isEqualTo(view.position());
        }
    }

    @Test
    void rejectsStoreOfAnotherCluster() throws IOException {
        applyAndCheckpoint(
                directory.resolve("live"), new RandomLog(1, 0).generateBatches(5), directory.resolve("checkpoint"));

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), "c2")) {
            assertThatThrownBy(store::load)
                    .isInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining("belongs to cluster c1, this node to c2");
        }
    }

    @Test
    void rejectsNewerLogFormatWithoutReportingCorruption() throws Exception {
        applyAndCheckpoint(
                directory.resolve("live"), new RandomLog(1, 0).generateBatches(5), directory.resolve("checkpoint"));
        readOrReplaceMeta(Optional.of(MetaRecord.parseFrom(readOrReplaceMeta(Optional.empty())).toBuilder()
                .setLogFormat(99)
                .clearChecksum()
                .build()
                .toByteArray()));

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            assertThatThrownBy(store::load)
                    .isInstanceOf(NewerFormatException.class)
                    .hasMessageContaining("log format 99");
        }
    }

    @Test
    void rejectsNewerStoreFormatWithoutReportingCorruption() throws Exception {
        applyAndCheckpoint(
                directory.resolve("live"), new RandomLog(1, 0).generateBatches(5), directory.resolve("checkpoint"));
        MetaRecord newer = MetaRecord.parseFrom(readOrReplaceMeta(Optional.empty())).toBuilder()
                .setFormatVersion(99)
                .clearChecksum()
                .build();
        readOrReplaceMeta(Optional.of(newer.toByteArray()));

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            assertThatThrownBy(store::load)
                    .isInstanceOf(NewerFormatException.class)
                    .hasMessage("the store in '" + directory.resolve("checkpoint")
                            + "' has format 99, this program reads up to " + GroupStore.FORMAT_VERSION
                            + "; upgrade it, the data is intact");
        }
    }

    @Test
    void detectsCorruptSstFile() throws IOException {
        applyAndCheckpoint(
                directory.resolve("live"), new RandomLog(5, 0).generateBatches(40), directory.resolve("checkpoint"));
        Path table;
        try (Stream<Path> files = Files.list(directory.resolve("checkpoint"))) {
            table = files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 4] ^= 0x40;
        Files.write(table, bytes);

        assertThatThrownBy(() -> {
                    try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
                        store.load();
                    }
                })
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory.resolve("checkpoint").toString());
    }

    /**
     * Corrupts each byte of the metadata record, whose content later commands depend on and no other record duplicates.
     */
    @Test
    void detectsCorruptionInEveryMetadataByte() throws Exception {
        applyAndCheckpoint(
                directory.resolve("live"), new RandomLog(5, 0).generateBatches(40), directory.resolve("checkpoint"));
        byte[] valid = readOrReplaceMeta(Optional.empty());

        for (int offset = 0; offset < valid.length; offset++) {
            byte[] corrupt = valid.clone();
            corrupt[offset] ^= (byte) (1 << offset % 7);
            readOrReplaceMeta(Optional.of(corrupt));

            try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
                assertThatThrownBy(store::load).as("byte %d", offset).isInstanceOf(CorruptStoreException.class);
            }
        }
    }

    /** Returns the checkpoint's metadata record, after overwriting it with {@code replacement} if present. */
    private byte[] readOrReplaceMeta(Optional<byte[]> replacement) throws RocksDBException {
        try (Options options = RocksSettings.createOptions();
                RocksDB database =
                        RocksDB.open(options, directory.resolve("checkpoint").toString())) {
            if (replacement.isPresent()) {
                database.put(StoreKeys.metaKey(), replacement.get());
            }
            return Objects.requireNonNull(database.get(StoreKeys.metaKey()));
        }
    }

    private static StateView applyAndCheckpoint(Path live, List<Batch> log, Path checkpoint) throws IOException {
        try (GroupStore store = GroupStore.open(live, CLUSTER)) {
            StateView view = store.load().view();
            for (Batch batch : log) {
                view = CommandExecutor.apply(view, batch).next();
            }
            store.checkpoint(view, 1, checkpoint);
            return view;
        }
    }
}

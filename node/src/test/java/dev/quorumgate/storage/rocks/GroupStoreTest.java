package dev.quorumgate.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.proto.store.MetaRecord;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.RandomExports;
import dev.quorumgate.state.apply.RandomLog;
import dev.quorumgate.state.apply.RandomRuleLog;
import dev.quorumgate.state.apply.RandomRunLog;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.Views;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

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
    void anIoErrorIsNoDamage() throws IOException {
        Path gone = Files.createDirectories(directory.resolve("gone"));

        assertThatThrownBy(() -> ReadOnlyStore.open(gone, directory.resolve("snapshot")))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(CorruptStoreException.class)
                .hasMessageStartingWith("the store in '" + directory.resolve("snapshot") + "' cannot be opened: ");
    }

    @Test
    void theManifestOfASnapshotStaysSmall() throws IOException {
        Path snapshot = directory.resolve("snapshot");
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView groups = store.load().groups();
            for (int i = 0; i < 200; i++) {
                // The MANIFEST has the last key of each file.
                groups = CommandExecutor.apply(
                                groups, new Batch(i, i, List.of(TestPushes.put(TestPushes.key("x".repeat(900) + i)))))
                        .next();
                WorkingCopy.delete(snapshot);
                store.checkpoint(groups, 7, snapshot);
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
    void loadsTheViewOfACheckpoint(int seed) throws IOException {
        Random random = new Random(seed);
        List<Batch> log = switch (seed % 4) {
            case 0 -> new RandomLog(seed, 30).batchesWithHistory(80);
            case 1 -> new RandomRuleLog(seed, StateView.EMPTY).batches(200);
            case 2 -> new RandomExports(seed, true).batches(150);
            default -> new RandomRunLog(seed).batches(200);
        };
        StateView atCheckpoint = StateView.EMPTY;
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView groups = store.load().groups();
            for (int i = 0; i < log.size(); i++) {
                groups = CommandExecutor.apply(groups, log.get(i)).next();
                if (random.nextInt(5) == 0) {
                    store.write(groups);
                }
                if (i == log.size() / 2) {
                    store.checkpoint(groups, 7, directory.resolve("checkpoint"));
                    atCheckpoint = groups;
                }
            }
        }

        WorkingCopy.make(Optional.of(directory.resolve("checkpoint")), directory.resolve("live"));
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            GroupStore.Content content = store.load();

            assertThat(content.appliedTerm()).isEqualTo(7);
            assertThat(Views.dump(content.groups())).isEqualTo(Views.dump(atCheckpoint));
        }
    }

    @Test
    void remembersTheDeletionOfAnImportedGroup() throws IOException {
        GroupingKey key = TestPushes.key("a");
        Command.Times times = new Command.Times(5, 0);
        List<Command> commands = List.of(
                ((Command.Push) TestPushes.put(key)).importedWith(times),
                ((Command.Push) TestPushes.put(TestPushes.key("b"))).importedWith(times),
                new Command.Delete(key));
        fill(directory.resolve("live"), List.of(new Batch(0, 100, commands)), directory.resolve("checkpoint"));

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            ImportedKeys imports = store.load().groups().history().imports();
            assertThat(imports.byKeyHash().size()).isEqualTo(2);
            assertThat(Objects.requireNonNull(imports.byKeyHash().get(key.hash64()))
                            .deletedAtNanos())
                    .isEqualTo(100);
        }
    }

    /**
     * Checks backward compatibility: during an upgrade, a member running an older version may receive the store as a
     * snapshot.
     */
    @Test
    void aStoreWithoutAHistoryKeepsTheFirstFormat() throws Exception {
        fill(directory.resolve("live"), new RandomLog(1, 0).batches(20), directory.resolve("checkpoint"));

        assertThat(MetaRecord.parseFrom(meta(Optional.empty())).getFormatVersion())
                .isEqualTo(1);
    }

    @Test
    void aStoreWithAHistoryHasTheSecondFormat() throws Exception {
        fill(directory.resolve("live"), new RandomLog(1, 0).batchesWithHistory(20), directory.resolve("checkpoint"));

        assertThat(MetaRecord.parseFrom(meta(Optional.empty())).getFormatVersion())
                .isEqualTo(2);
    }

    @Test
    void aStoreWithRulesHasTheThirdFormat() throws Exception {
        fill(
                directory.resolve("live"),
                new RandomRuleLog(1, StateView.EMPTY).batches(200),
                directory.resolve("checkpoint"));

        assertThat(MetaRecord.parseFrom(meta(Optional.empty())).getFormatVersion())
                .isEqualTo(3);
    }

    /** Does not wait for a flush, because RocksDB blocks writes while two memtables are full. */
    @Test
    void aSmallStoreKeepsFewWritesInMemory() throws IOException {
        String help = "x".repeat(100_000);
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView groups = store.load().groups();
            for (int i = 0; i < 100; i++) {
                Command push =
                        TestPushes.put(TestPushes.key("a"), TestPushes.described("m", help + i, TestPushes.metric(i)));
                groups = CommandExecutor.apply(groups, new Batch(i, 0, List.of(push)))
                        .next();
                store.write(groups);

                assertThat(store.unwrittenBytes()).isLessThan(3 << 20);
            }
        }
    }

    @Test
    void isEmptyAtFirst() throws IOException {
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            assertThat(store.load().groups()).isSameAs(StateView.EMPTY);
        }
    }

    @Test
    void aWipeLeavesOnlyWhatCameLater() throws IOException {
        List<Batch> log = new RandomLog(4, 0).batches(60);
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            StateView groups = store.load().groups();
            for (Batch batch : log) {
                groups = CommandExecutor.apply(groups, batch).next();
            }
            store.write(groups);
            long index = groups.position().appliedIndex();
            groups = CommandExecutor.apply(
                            CommandExecutor.apply(groups, new Batch(index + 1, 0, List.of(new Command.Wipe())))
                                    .next(),
                            new Batch(index + 2, 0, List.of(TestPushes.put(TestPushes.key("after")))))
                    .next();
            store.checkpoint(groups, 1, directory.resolve("checkpoint"));

            assertThat(groups.byKey().size()).isEqualTo(1);
            try (GroupStore copy = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
                assertThat(Views.dump(copy.load().groups())).isEqualTo(Views.dump(groups));
            }
        }
    }

    @Test
    void writesToACopyDoNotChangeTheCheckpoint() throws IOException {
        List<Batch> log = new RandomLog(3, 0).batches(60);
        StateView half = fill(directory.resolve("live"), log.subList(0, 30), directory.resolve("checkpoint"));
        WorkingCopy.make(Optional.of(directory.resolve("checkpoint")), directory.resolve("live"));
        fill(directory.resolve("live"), log.subList(30, 60), directory.resolve("later"));

        WorkingCopy.make(Optional.of(directory.resolve("checkpoint")), directory.resolve("again"));
        try (GroupStore store = GroupStore.open(directory.resolve("again"), CLUSTER)) {
            assertThat(Views.dump(store.load().groups())).isEqualTo(Views.dump(half));
        }
    }

    @Test
    void storesTheIndexOfEntriesWithoutCommands() throws IOException {
        StateView groups;
        try (GroupStore store = GroupStore.open(directory.resolve("live"), CLUSTER)) {
            groups = CommandExecutor.apply(
                            store.load().groups(),
                            new RandomLog(1, 0).batches(1).get(0))
                    .next()
                    .at(1000);
            store.checkpoint(groups, 2, directory.resolve("checkpoint"));
        }

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            assertThat(store.load().groups().position()).isEqualTo(groups.position());
        }
    }

    @Test
    void refusesAStoreOfAnotherCluster() throws IOException {
        fill(directory.resolve("live"), new RandomLog(1, 0).batches(5), directory.resolve("checkpoint"));

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), "c2")) {
            assertThatThrownBy(store::load)
                    .isInstanceOf(CorruptStoreException.class)
                    .hasMessageContaining("belongs to cluster c1, this node to c2");
        }
    }

    @Test
    void refusesTheResultOfANewerLogFormatAsIntact() throws Exception {
        fill(directory.resolve("live"), new RandomLog(1, 0).batches(5), directory.resolve("checkpoint"));
        meta(Optional.of(MetaRecord.parseFrom(meta(Optional.empty())).toBuilder()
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
    void refusesAStoreOfANewerFormatAsIntact() throws Exception {
        fill(directory.resolve("live"), new RandomLog(1, 0).batches(5), directory.resolve("checkpoint"));
        MetaRecord newer = MetaRecord.parseFrom(meta(Optional.empty())).toBuilder()
                .setFormatVersion(99)
                .clearChecksum()
                .build();
        meta(Optional.of(newer.toByteArray()));

        try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
            assertThatThrownBy(store::load)
                    .isInstanceOf(NewerFormatException.class)
                    .hasMessage("the store in '" + directory.resolve("checkpoint")
                            + "' has format 99, this program reads up to " + GroupStore.FORMAT_VERSION
                            + "; upgrade it, the data is intact");
        }
    }

    @Test
    void detectsDamage() throws IOException {
        fill(directory.resolve("live"), new RandomLog(5, 0).batches(40), directory.resolve("checkpoint"));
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
    void detectsEachDamagedByteOfItsMetadata() throws Exception {
        fill(directory.resolve("live"), new RandomLog(5, 0).batches(40), directory.resolve("checkpoint"));
        byte[] valid = meta(Optional.empty());

        for (int at = 0; at < valid.length; at++) {
            byte[] damaged = valid.clone();
            damaged[at] ^= (byte) (1 << at % 7);
            meta(Optional.of(damaged));

            try (GroupStore store = GroupStore.open(directory.resolve("checkpoint"), CLUSTER)) {
                assertThatThrownBy(store::load).as("byte %d", at).isInstanceOf(CorruptStoreException.class);
            }
        }
    }

    /** Returns the checkpoint's metadata record, after overwriting it with {@code replacement} if present. */
    private byte[] meta(Optional<byte[]> replacement) throws RocksDBException {
        try (Options options = RocksSettings.options();
                RocksDB database =
                        RocksDB.open(options, directory.resolve("checkpoint").toString())) {
            if (replacement.isPresent()) {
                database.put(StoreKeys.meta(), replacement.get());
            }
            return Objects.requireNonNull(database.get(StoreKeys.meta()));
        }
    }

    private static StateView fill(Path live, List<Batch> log, Path checkpoint) throws IOException {
        try (GroupStore store = GroupStore.open(live, CLUSTER)) {
            StateView groups = store.load().groups();
            for (Batch batch : log) {
                groups = CommandExecutor.apply(groups, batch).next();
            }
            store.checkpoint(groups, 1, checkpoint);
            return groups;
        }
    }
}

package dev.quorumgate.cluster.recovery;

import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.ExpiryClock;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupReader;
import dev.quorumgate.storage.backup.DamagedBackupException;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import dev.quorumgate.storage.rocks.StoreLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads and verifies local backup files. */
public final class BackupFile {
    private BackupFile() {}

    /**
     * The metadata of an intact backup file.
     *
     * @param sha256 the checksum that identifies the content
     * @param bytes the file size
     * @param records the number of store records in the file
     */
    public record Facts(BackupManifest manifest, String sha256, long bytes, long records) {
        /**
         * Returns the state hash as reported by {@code quorumgate verify} and the {@code Quorumgate-State-Hash} header.
         */
        public long hash() {
            BackupManifest.Position at = manifest.position();
            return new StateView.Position(at.index(), at.sequence(), at.timeNanos(), at.stateHash()).comparableHash();
        }
    }

    /** A backup file that a node is known to be able to load, with the rules that it contains. */
    record Verified(Path file, Facts facts, Rules rules, ExpiryClock expiry) {}

    /**
     * Reads a whole backup file to check its integrity, and returns its metadata.
     *
     * @throws DamagedBackupException if the file is corrupt
     */
    public static Facts inspect(Path file) throws IOException {
        try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
            long records = 0;
            while (reader.next()) {
                records++;
            }
            return new Facts(reader.manifest(), reader.sha256(), reader.bytes(), records);
        }
    }

    /**
     * Verifies that a node can start from a backup, by loading the file as a node loads its store.
     *
     * @throws DamagedBackupException if the file is corrupt
     * @throws CorruptStoreException if the store was already corrupt when the backup was taken, or has a newer format
     */
    public static Facts verify(Path file) throws IOException {
        return verified(file).facts();
    }

    static Verified verified(Path file) throws IOException {
        try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
            Cursor cursor = new Cursor(reader);
            BackupManifest manifest = reader.manifest();
            GroupStore.Content content = StoreLoader.load("the store in '" + file + "'", manifest.clusterId(), cursor);
            requireAsPromised(manifest, content);
            return new Verified(
                    file,
                    new Facts(manifest, reader.sha256(), reader.bytes(), cursor.records),
                    content.groups().rules().document(),
                    content.groups().rules().clock());
        }
    }

    /** The contents of a backup other than its groups. */
    public record Outline(BackupManifest manifest, StoreLoader.Rest rest) {}

    /**
     * Streams a backup's groups to a consumer, with one group in memory at a time. Corruption may be detected after
     * some groups have been delivered.
     */
    public static Outline readGroups(Path file, Consumer<Group> taker) throws IOException {
        try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
            BackupManifest manifest = reader.manifest();
            long[] groups = {0};
            StoreLoader.Rest rest = StoreLoader.readGroups(
                    "the store in '" + file + "'",
                    manifest.clusterId(),
                    new Cursor(reader),
                    taker.andThen(group -> groups[0]++));
            requireEqual("number of groups", manifest.groups(), groups[0]);
            return new Outline(manifest, rest);
        }
    }

    /** Throws if the loaded store does not match the backup's manifest. */
    static void requireAsPromised(BackupManifest manifest, GroupStore.Content content) throws CorruptStoreException {
        StateView groups = content.groups();
        requireEqual("term", manifest.position().term(), content.appliedTerm());
        requireEqual("index", manifest.position().index(), groups.position().appliedIndex());
        requireEqual(
                "sequence", manifest.position().sequence(), groups.position().sequence());
        requireEqual(
                "state hash", manifest.position().stateHash(), groups.position().stateHash());
        requireEqual("number of groups", manifest.groups(), groups.byKey().size());
        requireEqual("number of series", manifest.series(), groups.seriesCount());
    }

    private static void requireEqual(String what, long promised, long found) throws CorruptStoreException {
        if (promised != found) {
            throw new CorruptStoreException("the " + what + " of the backup is " + promised + " in its header, but "
                    + found + " in its records; use another backup");
        }
    }

    /** Adapts a {@link BackupReader} to the cursor interface through which stores are loaded. */
    static final class Cursor implements RecordCursor {
        private final BackupReader reader;
        private long records;

        Cursor(BackupReader reader) {
            this.reader = reader;
        }

        @Override
        public boolean next() throws IOException {
            boolean more = reader.next();
            records += more ? 1 : 0;
            return more;
        }

        @Override
        public byte[] key() {
            return reader.key();
        }

        @Override
        public byte[] value() {
            return reader.value();
        }
    }
}

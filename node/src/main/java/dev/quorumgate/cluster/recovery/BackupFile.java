package dev.quorumgate.cluster.recovery;

import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.senders.Sender;
import dev.quorumgate.state.view.ExpiryClock;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupReader;
import dev.quorumgate.storage.backup.CorruptBackupException;
import dev.quorumgate.storage.directory.UncachedInputStream;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.RecordCursor;
import dev.quorumgate.storage.rocks.StoreLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Reads and verifies local backup files. A verification reads the disk, because older backups are deleted after it. */
public final class BackupFile {
    private BackupFile() {}

    /**
     * The metadata of an intact backup file.
     *
     * @param sha256 the checksum that identifies the content
     * @param bytes the file size
     * @param records the number of store records in the file
     */
    public record Metadata(BackupManifest manifest, String sha256, long bytes, long records) {
        /**
         * Returns the state hash as reported by {@code quorumgate verify} and the {@code Quorumgate-State-Hash} header.
         */
        public long stateHash() {
            BackupManifest.Position position = manifest.position();
            return new StateView.Position(
                            position.index(), position.sequence(), position.timeNanos(), position.stateHash())
                    .comparableHash();
        }
    }

    /** A backup file that a node is known to be able to load, with the rules that it contains. */
    record VerifiedBackup(Path file, Metadata metadata, Rules rules, ExpiryClock expiry) {}

    /**
     * Reads a whole backup file to check its integrity, and returns its metadata.
     *
     * @throws CorruptBackupException if the file is corrupt
     */
    public static Metadata inspect(Path file) throws IOException {
        try (BackupReader reader = BackupReader.open(UncachedInputStream.open(file))) {
            long records = 0;
            while (reader.next()) {
                records++;
            }
            return new Metadata(reader.manifest(), reader.sha256(), reader.bytesRead(), records);
        }
    }

    /**
     * Verifies that a node can start from a backup, by loading the file as a node loads its store.
     *
     * @throws CorruptBackupException if the file is corrupt
     * @throws CorruptStoreException if the store was already corrupt when the backup was taken, or has a newer format
     */
    public static Metadata verify(Path file) throws IOException {
        return loadAndVerify(file).metadata();
    }

    static VerifiedBackup loadAndVerify(Path file) throws IOException {
        try (BackupReader reader = BackupReader.open(UncachedInputStream.open(file))) {
            Cursor cursor = new Cursor(reader);
            BackupManifest manifest = reader.manifest();
            GroupStore.LoadedState content =
                    StoreLoader.load("the store in '" + file + "'", manifest.clusterId(), cursor);
            requireMatchesManifest(manifest, content);
            return new VerifiedBackup(
                    file,
                    new Metadata(manifest, reader.sha256(), reader.bytesRead(), cursor.records),
                    content.view().rules().document(),
                    content.view().rules().clock());
        }
    }

    /** The contents of a backup other than its groups. */
    public record NonGroupContent(BackupManifest manifest, StoreLoader.JobMetadata rest) {}

    /**
     * Streams a backup's groups to a consumer, with one group in memory at a time. Corruption may be detected after
     * some groups have been delivered.
     */
    public static NonGroupContent readGroups(Path file, Consumer<Group> consumer) throws IOException {
        return read(file, consumer, sender -> {});
    }

    /** Streams a backup's OTLP senders to a consumer, like {@link #readGroups}. */
    public static void readSenders(Path file, Consumer<Sender> consumer) throws IOException {
        read(file, group -> {}, consumer);
    }

    private static NonGroupContent read(Path file, Consumer<Group> consumer, Consumer<Sender> senders)
            throws IOException {
        try (BackupReader reader = BackupReader.open(Files.newInputStream(file))) {
            BackupManifest manifest = reader.manifest();
            long[] groupCount = {0};
            StoreLoader.JobMetadata rest = StoreLoader.readGroups(
                    "the store in '" + file + "'",
                    manifest.clusterId(),
                    new Cursor(reader),
                    consumer.andThen(group -> groupCount[0]++),
                    senders);
            requireEqual("number of groups", manifest.groups(), groupCount[0]);
            return new NonGroupContent(manifest, rest);
        }
    }

    /** Throws if the loaded store does not match the backup's manifest. */
    static void requireMatchesManifest(BackupManifest manifest, GroupStore.LoadedState content)
            throws CorruptStoreException {
        StateView view = content.view();
        requireEqual("term", manifest.position().term(), content.appliedTerm());
        requireEqual("index", manifest.position().index(), view.position().appliedIndex());
        requireEqual("sequence", manifest.position().sequence(), view.position().sequence());
        requireEqual(
                "state hash", manifest.position().stateHash(), view.position().stateHash());
        requireEqual("number of groups", manifest.groups(), view.byKey().size());
        requireEqual("number of series", manifest.series(), view.seriesCount());
    }

    private static void requireEqual(String field, long expected, long actual) throws CorruptStoreException {
        if (expected != actual) {
            throw new CorruptStoreException("the " + field + " of the backup is " + expected + " in its header, but "
                    + actual + " in its records; use another backup");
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
            boolean hasNext = reader.next();
            records += hasNext ? 1 : 0;
            return hasNext;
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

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

/** A backup file on this machine. */
public final class BackupFile {
    private BackupFile() {}

    /**
     * Facts about an intact file.
     *
     * @param sha256 identifies the content
     * @param bytes size of the file
     * @param records number of records
     */
    public record Facts(BackupManifest manifest, String sha256, long bytes, long records) {
        /** Returns the hash that {@code quorumgate verify} and {@code Quorumgate-State-Hash} also have. */
        public long hash() {
            BackupManifest.Position at = manifest.position();
            return new StateView.Position(at.index(), at.sequence(), at.timeNanos(), at.stateHash()).comparableHash();
        }
    }

    /** A file with which a node can start, and the rules in it. */
    record Verified(Path file, Facts facts, Rules rules, ExpiryClock expiry) {}

    /**
     * Reads the file to its end, to check that it is intact.
     *
     * @throws DamagedBackupException if it is not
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
     * Reads the file like a node reads its store at a start, to check that a node can start with it.
     *
     * @throws DamagedBackupException if the file is damaged
     * @throws CorruptStoreException if the store was already damaged when the backup was taken, or has a newer format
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

    /** What a backup has besides its stored groups. */
    public record Outline(BackupManifest manifest, StoreLoader.Rest rest) {}

    /** Reads the groups with one of them in memory at a time. Damage may be reported after some were taken. */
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

    /** Compares the content of a store with the manifest of the backup. */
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

    /** Provides the records of a backup to readers of stores. */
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

package dev.quorumgate.app.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.storage.backup.BackupDirectory;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.BackupWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EarlierBackupsTest {
    @TempDir
    Path backups;

    @Test
    void findsNewestBackupWithGroupsOfAnyDataDirectory() throws Exception {
        addBackup("n1", "first", 1, false);
        addBackup("n1", "first", 2, false);
        Path newest = addBackup("n1", "second", 3, false);
        addBackup("n1", "third", 4, true);

        assertThat(findNewest(backups)).contains(newest);
    }

    @Test
    void ignoresEmptyBackupsAndThoseOfOtherNodes() throws Exception {
        addBackup("n1", "first", 1, true);
        addBackup("n10", "second", 2, false);
        addBackup("n1-b", "third", 3, false);
        addBackup("b-n1", "fourth", 4, false);
        Files.createFile(backups.resolve("monday.qgb"));

        assertThat(findNewest(backups)).isEmpty();
    }

    @Test
    void unusableDirectoryDoesNotPreventStartup() throws Exception {
        assertThat(findNewest(backups.resolve("missing"))).isEmpty();
        assertThat(findNewest(Files.createFile(backups.resolve("file")))).isEmpty();
    }

    /** The interval is a minute. */
    @ParameterizedTest
    @CsvSource({
        "same,     -1, true",
        "same,     60, true",
        "same,     61, false",
        "restored, -1, true",
        "restored,  1, false"
    })
    void fileMustNotBeOlderThanTheNewestRoundOfBackups(String cluster, int secondsLater, boolean isRestored)
            throws Exception {
        Path chosen = writeHeader(backups.resolve("monday.qgb"), "same", 1000);
        Path newest = writeHeader(addBackup("n1", "first", 1000 + secondsLater, false), cluster, 1000 + secondsLater);

        if (isRestored) {
            requireNoneAfter(chosen);
        } else {
            assertThatThrownBy(() -> requireNoneAfter(chosen)).hasMessageContaining("later backup '" + newest);
        }
        requireNoneAfter(newest);
    }

    @Test
    void unreadableBackupMayBeLater() throws Exception {
        Path chosen = writeHeader(backups.resolve("monday.qgb"), "same", 1000);
        Path newest = addBackup("n1", "first", 2000, false);

        assertThatThrownBy(() -> requireNoneAfter(chosen))
                .hasMessageContainingAll("cannot read '" + newest, "without --backup.path");
    }

    private void requireNoneAfter(Path file) throws Exception {
        EarlierBackups.requireNoneAfter(
                file, NodeConfigReader.read(List.of("--backup.path=" + backups, "--backup.interval=1m"), Map.of()));
    }

    private static Path writeHeader(Path file, String cluster, int second) throws IOException {
        BackupManifest.Position position = new BackupManifest.Position(1, 1, 1, 1, 1);
        BackupManifest manifest =
                new BackupManifest(cluster, "n1", position, 1, 1, Instant.ofEpochSecond(second), "", 1, List.of());
        try (OutputStream out = Files.newOutputStream(file)) {
            new BackupWriter(out, manifest).finish();
        }
        return file;
    }

    private Path addBackup(String node, String dataDirectoryId, int second, boolean isEmpty) throws IOException {
        BackupDirectory directory = new BackupDirectory(backups, node, dataDirectoryId);
        directory.createPartialFile().close();
        return directory.publish(Instant.ofEpochSecond(second), isEmpty);
    }

    private static Optional<Path> findNewest(Path directory) throws Exception {
        return EarlierBackups.findNewest(
                NodeConfigReader.read(List.of("--cluster.node-id=n1", "--backup.path=" + directory), Map.of()));
    }
}

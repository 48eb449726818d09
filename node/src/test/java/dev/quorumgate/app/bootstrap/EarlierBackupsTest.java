package dev.quorumgate.app.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.config.NodeConfigReader;
import dev.quorumgate.storage.backup.BackupDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
